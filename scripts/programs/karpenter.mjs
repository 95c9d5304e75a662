// @ts-check
// Builds Karpenter with its provider for kwok from its Go module, once. That provider only creates Node objects.
import { copyFile, mkdir, readdir } from 'node:fs/promises'
import { join } from 'node:path'
import { cached } from './cluster-programs.mjs'
import { go, goModule } from './go.mjs'

const VERSION = '1.14.1'
const MODULE = `sigs.k8s.io/karpenter@v${VERSION}`
/** The module's own go.sum pins its dependencies. */
const CHECKSUM = 'h1:GjqvOHLjl2+OXM0ti5VEZSQuvcitB0pETd8zdChXEtI='
/** Optimization would only make the build longer. */
const FLAGS = ['-buildvcs=false', '-gcflags=all=-N -l -dwarf=false', '-ldflags=-s -w']

/** @returns {Promise<string>} a folder with the program `karpenter`, and its CustomResourceDefinitions in `crds` */
export function ensureKarpenter() {
  return cached(`karpenter-kwok-${VERSION}`, async (folder) => {
    console.error(`building Karpenter ${VERSION} once, which takes some minutes`)
    const cwd = await goModule(MODULE, CHECKSUM)
    await go(['build', ...FLAGS, '-o', join(folder, 'karpenter'), './kwok'], { cwd })
    await mkdir(join(folder, 'crds'))
    for (const source of [join(cwd, 'kwok/charts/crds'), join(cwd, 'kwok/apis/crds')])
      for (const file of await readdir(source)) await copyFile(join(source, file), join(folder, 'crds', file))
  })
}
