// Prints the source files whose code the workflows contain. An import of types alone does not count.
import { ensureInstalled, ROOT } from './install.mjs'

ensureInstalled()
const { build } = await import('esbuild')
const { metafile } = await build({
  absWorkingDir: ROOT,
  entryPoints: ['src/workflows/index.ts'],
  bundle: true,
  format: 'esm',
  packages: 'external',
  metafile: true,
  write: false,
})
const inputs = Object.values(metafile.outputs).flatMap((output) => Object.entries(output.inputs))
console.log(
  inputs
    .flatMap(([path, { bytesInOutput }]) => (bytesInOutput > 0 ? path : []))
    .sort()
    .join('\n'),
)
