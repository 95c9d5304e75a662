// @ts-check
// Builds VMware's simulator of vCenter into the cache, once. go.mod and go.sum in simulation/vsphere pin its module.
import { createHash } from 'node:crypto'
import { readdir, readFile } from 'node:fs/promises'
import { join } from 'node:path'
import { cacheFolder, fillOnce } from '../cache.mjs'
import { ROOT } from '../install.mjs'
import { go } from './go.mjs'

const SOURCES = join(ROOT, 'simulation/vsphere')

/** @returns {Promise<string>} the path of the program */
export async function ensureVCenterSimulator() {
  const hash = createHash('sha256')
  for (const file of (await readdir(SOURCES)).sort()) hash.update(await readFile(join(SOURCES, file)))
  const folder = join(cacheFolder(), `vcenter-simulator-${hash.digest('hex').slice(0, 12)}`)
  return join(await fillOnce(folder, build, console.error), 'vcenter')
}

/** @param {string} folder */
async function build(folder) {
  console.error("building VMware's simulator of vCenter once, about 2 min on two cores")
  await go(['build', '-buildvcs=false', '-ldflags=-s -w', '-o', folder, '.'], { cwd: SOURCES })
}
