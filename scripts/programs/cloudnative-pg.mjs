// @ts-check
// Builds CloudNativePG's operator from its Go module, once.
import { copyFile } from 'node:fs/promises'
import { join } from 'node:path'
import { cached } from './cluster-programs.mjs'
import { go, goModule } from './go.mjs'

const VERSION = '1.30.2'
const MODULE = `github.com/cloudnative-pg/cloudnative-pg@v${VERSION}`
/** The module's own go.sum pins its dependencies. */
const CHECKSUM = 'h1:l/7my8Oz98KxP/lXd0RHSfXLhaQH0avJeKiMIK151iM='
/** Optimization would only make the build longer. */
const FLAGS = ['-buildvcs=false', '-gcflags=all=-N -l -dwarf=false', '-ldflags=-s -w']

/** @returns {Promise<string>} a folder with the program `manager`, and the release's manifest `operator.yaml` */
export function ensureCloudNativePg() {
  return cached(`cloudnative-pg-${VERSION}`, async (folder) => {
    console.error(`building CloudNativePG ${VERSION} once, about 5 min on two cores`)
    const cwd = await goModule(MODULE, CHECKSUM)
    await go(['build', ...FLAGS, '-o', join(folder, 'manager'), './cmd/manager'], { cwd })
    await copyFile(join(cwd, `releases/cnpg-${VERSION}.yaml`), join(folder, 'operator.yaml'))
  })
}
