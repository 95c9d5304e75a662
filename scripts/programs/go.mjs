// @ts-check
// Runs Go, which builds the programs that their makers publish only as source.
import { onPath, run } from '../cache.mjs'

/** @returns {string} the path of the command `go` */
export function findGo() {
  const program = onPath(['go'])
  if (program) return program
  throw new Error(
    'could not build a program for the tests: go is not on the PATH; install Go 1.27 from https://go.dev/dl',
  )
}

/**
 * Runs `go` without the user's workspace and flags. Its programs need no C library.
 * @param {string[]} args
 * @param {{ cwd?: string, env?: NodeJS.ProcessEnv }} [options]
 * @returns {Promise<string>}
 */
export function go(args, { env, ...options } = {}) {
  return run(findGo(), args, {
    ...options,
    env: { ...process.env, CGO_ENABLED: '0', GOWORK: 'off', GOFLAGS: '', ...env },
  })
}

/**
 * Downloads a module, and checks its pinned checksum.
 * @param {string} module with its version
 * @param {string} checksum
 * @returns {Promise<string>} the folder of its source
 */
export async function goModule(module, checksum) {
  const { Dir, Sum } = JSON.parse(await go(['mod', 'download', '-json', module]))
  if (Sum !== checksum) throw new Error(`${module} has the checksum ${Sum}, not ${checksum}: check your GOPROXY`)
  return Dir
}
