// @ts-check
// Builds CloudNativePG's operator from its Go module, once.
import { copyFile } from 'node:fs/promises'
import { join } from 'node:path'
import { run } from '../cache.mjs'
import { cached } from './cluster-programs.mjs'
import { findGo } from './control-plane.mjs'

const VERSION = '1.30.2'
const MODULE = `github.com/cloudnative-pg/cloudnative-pg@v${VERSION}`
/** The module's own go.sum pins its dependencies. */
const CHECKSUM = 'h1:l/7my8Oz98KxP/lXd0RHSfXLhaQH0avJeKiMIK151iM='
const GO = '1.26.6'
/** Optimization would only make the build longer. */
const FLAGS = ['-buildvcs=false', '-gcflags=all=-N -l -dwarf=false', '-ldflags=-s -w']

/** @returns {Promise<string>} a folder with the program `manager`, and the release's manifest `operator.yaml` */
export function ensureCloudNativePg() {
  return cached(`cloudnative-pg-${VERSION}`, async (folder) => {
    const go = await findGo(GO, console.error)
    console.error(`building CloudNativePG ${VERSION} once, about 5 min on two cores`)
    const env = { ...process.env, CGO_ENABLED: '0', GOWORK: 'off', GOFLAGS: '' }
    const { Dir, Sum } = JSON.parse(await run(go, ['mod', 'download', '-json', MODULE], { env }))
    if (Sum !== CHECKSUM) throw new Error(`${MODULE} has the checksum ${Sum}, not ${CHECKSUM}: check your GOPROXY`)
    await run(go, ['build', ...FLAGS, '-o', join(folder, 'manager'), './cmd/manager'], { env, cwd: Dir })
    await copyFile(join(Dir, `releases/cnpg-${VERSION}.yaml`), join(folder, 'operator.yaml'))
  })
}
