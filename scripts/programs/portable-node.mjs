// @ts-check
// Provides a Node.js that runs from any folder, with its license texts, for the archive.
import { cp, mkdir, realpath, rename, rm, writeFile } from 'node:fs/promises'
import { basename, join } from 'node:path'
import { cacheFolder, exists, fillOnce, run } from '../cache.mjs'
import { requireSha256 } from './checksum.mjs'
import { unpackCondaFile } from './conda-archive.mjs'
import { condaFiles, condaFolder } from './conda-forge.mjs'
import { FAST } from './current-node.mjs'
import { download } from './download.mjs'

const VERSION = '24.22.3'
const RELEASES = 'https://nodejs.org/dist'
/** @type {Record<string, string>} The SHA-256 of each `.tar.gz` of this version, as in its SHASUMS256.txt. */
const CHECKSUMS = {
  'darwin-arm64': 'ff6e17d4874b76d272212b908cc020d6e815fba5a6c7eaaa06add725840307fd',
  'darwin-x64': '977614af0504c81045e7fd85596dbca0e5f951b96681516dadafedcca8c447f7',
  'linux-arm64': '261af2af250dfd7e9f25cf151d1b2713a0adf8f10a9ad116c4947f68627affe8',
  'linux-x64': '061ec3e3062115705b56b51fa9cc330ab50d34b6969387d4e4b1a50c6809acc2',
}
export const PLATFORM = `${process.platform}-${process.arch}`
export const NODE_RELEASE = `node-v${VERSION}-${PLATFORM}`

/**
 * @param {{ onlyOfficial: boolean, log?: (line: string) => void, sha256?: string }} options
 * @returns {Promise<{ path: string, source: string }>} `path` is a folder with `bin`, `licenses` and perhaps `lib`
 */
export async function portableNode({ onlyOfficial, log = console.error, sha256 = CHECKSUMS[PLATFORM] }) {
  if (sha256 === undefined) throw new Error(`noderoll has no archive for ${PLATFORM}; use the npm package`)
  const official = join(cacheFolder(), NODE_RELEASE)
  const conda = `${condaFolder('nodejs', FAST)}-portable`
  // If the next source is in the cache, nodejs.org was out of reach. Do not wait for it in each run.
  if (onlyOfficial || !(await exists(conda))) {
    await fillOnce(official, (folder) => fillFromRelease(folder, sha256, log), log).catch(({ message }) => {
      const problem = `could not download Node.js ${VERSION}: ${message}; to use a mirror, set NODEROLL_NODE_RELEASES`
      if (onlyOfficial) throw new Error(problem)
      log(problem)
    })
  }
  if (await exists(official)) return { path: official, source: `Node.js ${VERSION}, from nodejs.org` }
  await fillOnce(conda, (folder) => fillFromConda(folder, log), log)
  return { path: conda, source: `Node.js ${FAST}, from conda-forge` }
}

/**
 * @param {string} folder
 * @param {string} sha256
 * @param {(line: string) => void} log
 */
async function fillFromRelease(folder, sha256, log) {
  log(`downloading the release ${VERSION} of Node.js`)
  const file = `${NODE_RELEASE}.tar.gz`
  const bytes = await download(`${process.env.NODEROLL_NODE_RELEASES || RELEASES}/v${VERSION}/${file}`)
  requireSha256(file, bytes, sha256)
  await writeFile(join(folder, file), bytes)
  const members = [`${NODE_RELEASE}/bin/node`, `${NODE_RELEASE}/LICENSE`]
  await run('tar', ['-xzof', file, '--strip-components=1', ...members], { cwd: folder })
  await rm(join(folder, file))
  await mkdir(join(folder, 'licenses/nodejs'), { recursive: true })
  await rename(join(folder, 'LICENSE'), join(folder, 'licenses/nodejs/LICENSE'))
}

/**
 * This build loads its libraries from `../lib`. Only the C library comes from the system.
 * @param {string} folder
 * @param {(line: string) => void} log
 */
async function fillFromConda(folder, log) {
  log(`downloading nodejs ${FAST} from conda-forge`)
  const all = join(await realpath(folder), 'all')
  await mkdir(all)
  for await (const { file, bytes } of condaFiles('nodejs', FAST)) {
    await unpackCondaFile(file, bytes, all)
    await unpackCondaFile(file, bytes, all, 'info')
    const name = basename(file).split('-').slice(0, -2).join('-')
    for (const texts of [join(all, 'info/licenses'), join(all, 'share/licenses')]) {
      if (await exists(texts)) await cp(texts, join(folder, 'licenses', name), { recursive: true, dereference: true })
      await rm(texts, { recursive: true, force: true })
    }
  }
  await cp(join(all, 'bin/node'), join(folder, 'bin/node'))
  const libraries = await run('ldd', [join(all, 'bin/node')], { env: { PATH: process.env.PATH } })
  for (const [, path = ''] of libraries.matchAll(/ => (.+) \(0x/g)) {
    if (path.startsWith(all)) await cp(path, join(folder, 'lib', basename(path)), { dereference: true })
  }
  await rm(all, { recursive: true })
}
