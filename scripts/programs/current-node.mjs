// Installs a recent Node.js for the tests and the benchmarks if the existing Node.js is older than version 24.
import { rename } from 'node:fs/promises'
import { join } from 'node:path'
import { cacheFolder, condaInstall, fillOnce, run } from '../cache.mjs'

/** This version must exist on conda-forge and npm. */
const VERSION = '26.10.0'

/**
 * Installs Node.js from conda-forge or npm into the cache.
 * @param {{ log?: (line: string) => void }} [options]
 * @returns {Promise<string>} the path of the program
 */
export function ensureCurrentNode({ log = console.error } = {}) {
  return ensureNode(VERSION, log)
}

/**
 * @param {string} wanted
 * @param {(line: string) => void} log
 * @returns {Promise<string>} the path of the program
 */
export async function ensureNode(wanted, log) {
  const name = `node-${process.platform === 'win32' ? 'win' : process.platform}-${process.arch}`
  const folder = await fillOnce(
    join(cacheFolder(), `${name}-${wanted}`),
    async (unfinished) => {
      if (await condaInstall('nodejs', wanted, unfinished, log)) return
      log(`installing ${name} ${wanted} from npm`)
      const flags = ['--no-save', '--no-package-lock', '--no-audit', '--no-fund', '--ignore-scripts']
      try {
        await run('npm', ['install', '--prefix', unfinished, ...flags, `${name}@${wanted}`])
        await rename(join(unfinished, 'node_modules', name, 'bin'), join(unfinished, 'bin'))
      } catch (error) {
        const why = error instanceof Error ? error.message : error
        throw new Error(`could not install Node ${wanted} from npm's package ${name}: ${why}`)
      }
    },
    log,
  )
  const program = process.platform === 'win32' ? 'node.exe' : 'node'
  const path = join(folder, 'bin', program)
  const version = await run(path, ['--version'])
  if (version !== `v${wanted}`) throw new Error(`${path} is Node ${version}, not v${wanted}`)
  return path
}

/**
 * Returns the path of a Node.js program. Before version 24, Node.js needs about 40 % more CPU time for the tests. Node 20
 * also needs about ten times more CPU time than Node 26 to open a TLS connection.
 * @returns {Promise<string>}
 */
export async function fastNode() {
  if (Number.parseInt(process.versions.node, 10) >= 24) return process.execPath
  try {
    return await ensureCurrentNode()
  } catch (error) {
    console.log(`${error instanceof Error ? error.message : error}\nUsing Node ${process.versions.node} instead.`)
    return process.execPath
  }
}
