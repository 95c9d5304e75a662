// @ts-check
// Builds VMware's simulator of vCenter into the cache, once. go.mod and go.sum in simulation/vsphere pin its module.
import { createHash } from 'node:crypto'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { cacheFolder, fillOnce, run } from '../cache.mjs'
import { ROOT } from '../install.mjs'
import { findGo } from './control-plane.mjs'

const SOURCES = join(ROOT, 'simulation/vsphere')
const GO = '1.27'

/** @returns {Promise<string>} the path of the program */
export async function ensureVCenterSimulator() {
  const hash = createHash('sha256')
  for (const file of (await readdir(SOURCES)).sort()) hash.update(await readFile(join(SOURCES, file)))
  const folder = join(cacheFolder(), `vcenter-simulator-${hash.digest('hex').slice(0, 12)}`)
  return join(await fillOnce(folder, build, console.error), 'vcenter')
}

/** @param {string} folder */
async function build(folder) {
  const go = await findGo(GO, console.error)
  console.error("building VMware's simulator of vCenter once, about 2 min on two cores")
  const env = { ...process.env, CGO_ENABLED: '0', GOWORK: 'off', GOFLAGS: '' }
  await run(go, ['build', '-buildvcs=false', '-ldflags=-s -w', '-o', folder, '.'], { env, cwd: SOURCES })
}
