// @ts-check
// Downloads the files that conda-forge.json pins into the cache. This needs no conda program.
import { createHash } from 'node:crypto'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { cacheFolder, fillOnce, onPath } from '../cache.mjs'
import { requireSha256 } from './checksum.mjs'
import { unpackCondaFile } from './conda-archive.mjs'
import { download } from './download.mjs'

/**
 * @typedef {Record<string, Record<string, string>>} Pins the SHA-256 of each file, for each "NAME VERSION"
 * @typedef {{ log?: (line: string) => void, pins?: Pins | undefined }} Options
 */

const CHANNEL = 'https://conda.anaconda.org/conda-forge'
const PLATFORM = `${process.platform}-${process.arch}`
/** @type {Pins} */
const PINS = JSON.parse(readFileSync(new URL('conda-forge.json', import.meta.url), 'utf8'))[PLATFORM] ?? {}

/**
 * @param {string} name
 * @param {string} version
 * @param {Options} [options]
 * @returns {Promise<string>} the folder of the package's programs
 */
export async function fromConda(name, version, { log = console.error, pins = PINS } = {}) {
  const fill = async (/** @type {string} */ folder) => {
    log(`downloading ${name} ${version} from conda-forge`)
    for await (const { file, bytes } of condaFiles(name, version, pins)) await unpackCondaFile(file, bytes, folder)
  }
  return join(await fillOnce(condaFolder(name, version, pins), fill, log), 'bin')
}

/**
 * Takes a tool from conda-forge, so that each computer gets the same answers from it. Elsewhere, the PATH must have it.
 * @param {string} name
 * @param {string} version
 * @param {Options & { program?: string, onPathAs?: string }} [options]
 * @returns {Promise<string>} the path of the program
 */
export async function pinnedProgram(name, version, { program = name, onPathAs = program, ...options } = {}) {
  const bin = await tryConda(name, version, options)
  const found = bin === null ? onPath([onPathAs]) : join(bin, program)
  if (found) return found
  throw new Error(
    `could not get ${program} ${version} from conda-forge for ${PLATFORM}; put it on the PATH as ${onPathAs}`,
  )
}

/**
 * For a program that also has another source.
 * @param {string} name
 * @param {string} version
 * @param {Options} [options]
 * @returns {Promise<string | null>} null if this platform has no pinned file, or if the download fails
 */
export async function tryConda(name, version, { log = console.error, pins = PINS } = {}) {
  if (!(`${name} ${version}` in pins)) return null
  return fromConda(name, version, { log, pins }).catch((error) => {
    log(error.message)
    return null
  })
}

/**
 * @param {string} name
 * @param {string} version
 * @param {Pins} [pins]
 * @returns {string} the place of the package in the cache
 */
export function condaFolder(name, version, pins = PINS) {
  const hash = createHash('sha256').update(JSON.stringify(pins[`${name} ${version}`] ?? {}))
  return join(cacheFolder(), `${name}-${version}-${hash.digest('hex').slice(0, 8)}`)
}

/**
 * Downloads the files of a package, and checks the hash of each.
 * @param {string} name
 * @param {string} version
 * @param {Pins} [pins]
 * @returns {AsyncGenerator<{ file: string, bytes: Uint8Array }>}
 */
export async function* condaFiles(name, version, pins = PINS) {
  const files = pins[`${name} ${version}`]
  if (files === undefined)
    throw new Error(`scripts/programs/conda-forge.json has no ${name} ${version} for ${PLATFORM}`)
  for (const [file, sha256] of Object.entries(files)) {
    const bytes = await download(`${process.env.NODEROLL_CONDA_FORGE || CHANNEL}/${file}`).catch(({ message: why }) => {
      throw new Error(`could not download ${file} from conda-forge: ${why}; to use a mirror, set NODEROLL_CONDA_FORGE`)
    })
    requireSha256(file, bytes, sha256)
    yield { file, bytes }
  }
}
