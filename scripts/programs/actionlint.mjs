// @ts-check
// Stores actionlint in the cache, once. A test checks the GitHub workflow of the manual with it.
import { join } from 'node:path'
import { cacheFolder, condaInstall, fillOnce, run } from '../cache.mjs'
import { findGo } from './control-plane.mjs'

const VERSION = '1.7.12'
const GO = '1.26'

/** @returns {Promise<string>} the path of the program */
export async function ensureActionlint() {
  return join(await fillOnce(join(cacheFolder(), `actionlint-${VERSION}`), install, console.error), 'bin/actionlint')
}

/** @param {string} folder */
async function install(folder) {
  if (await condaInstall('actionlint', VERSION, folder, console.error)) return
  const env = { ...process.env, GOBIN: join(folder, 'bin'), CGO_ENABLED: '0', GOWORK: 'off', GOFLAGS: '' }
  const command = `github.com/rhysd/actionlint/cmd/actionlint@v${VERSION}`
  await run(await findGo(GO, console.error), ['install', command], { env })
}
