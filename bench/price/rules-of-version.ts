import { join } from 'node:path'
import { build, type Plugin } from 'esbuild'
import { commitOf, sourceOf } from '../../test/stories/other-version.ts'
import type { Rules } from './judge.ts'

/** Loads the functions of rules.ts from a release, or from any other commit. */
export async function rulesOf(version: string): Promise<Rules> {
  const source = await sourceOf(commitOf(version))
  const plugin: Plugin = {
    name: 'other version',
    setup({ onResolve }) {
      onResolve({ filter: /^\.\.\/\.\.\/src\// }, ({ path }) => ({ path: join(source, 'bench/price', path) }))
      // The unpacked source has no packages of its own.
      onResolve({ filter: /^[@a-z]/ }, ({ path }) => ({ path: import.meta.resolve(path), external: true }))
    },
  }
  const { outputFiles } = await build({
    entryPoints: [join(import.meta.dirname, 'rules.ts')],
    bundle: true,
    write: false,
    format: 'esm',
    plugins: [plugin],
  })
  return import(`data:text/javascript,${encodeURIComponent(outputFiles[0]?.text ?? '')}`)
}
