// Lets the stories play a release, or any other commit, in the world of this checkout.

import { existsSync } from 'node:fs'
import { rm } from 'node:fs/promises'
import { join, relative, resolve } from 'node:path'
import type { Plugin } from 'esbuild'
import { cacheFolder, fillOnce, run } from '../../scripts/cache.mjs'
import { git } from '../../scripts/git.mjs'
import { ROOT, releasesFrom } from '../compatibility/releases.ts'

/** Earlier versions lack what the stories call. */
const OLDEST = '581fa097'
/** The client of Kubernetes is built from the inner parts of its version, so it belongs to that version. */
const CLIENT = 'test/stories/worker/cluster.ts'

/** Returns the commit of a release, such as 0.11.0, or of any name that git knows. */
export function commitOf(name: string): string {
  const release = releasesFrom(OLDEST).find((one) => versionOf(one) === name.replace(/^v/, ''))
  const commit = git('rev-parse', '--verify', '--quiet', '--end-of-options', `${release ?? name}^{commit}`)
  if (commit !== null && git('merge-base', '--is-ancestor', OLDEST, commit) !== null) return commit
  const versions = releasesFrom(OLDEST).flatMap((one) => versionOf(one) ?? [])
  if (versions.length === 0) throw new Error('This clone lacks the releases. Run: git fetch --unshallow')
  throw new Error(`Name one of the releases ${versions.join(', ')}, or a later commit, such as HEAD.`)
}

function versionOf(commit: string): string | undefined {
  return JSON.parse(git('show', `${commit}:package.json`) ?? '{}').version
}

/** Unpacks the product of a commit once, into the cache. */
export function sourceOf(commit: string): Promise<string> {
  const fill = async (cwd: string): Promise<void> => {
    const archive = join(cwd, 'source.tar')
    await run('git', ['archive', '-o', archive, commit, 'src', 'recipes', 'package.json', CLIENT], { cwd: ROOT })
    await run('tar', ['-xf', archive], { cwd })
    await rm(archive)
  }
  return fillOnce(join(cacheFolder(), `source-${commit.slice(0, 8)}`), fill, console.error)
}

/** The user of a story gets the product in `source`. The world, its simulation and the judge stay those of today. */
export function productFrom(source: string): Plugin {
  const isProduct = (file: string): boolean => file.startsWith('src/') || file === CLIENT
  return {
    name: 'other version',
    setup: ({ onResolve }) =>
      onResolve({ filter: /^\./ }, ({ path, resolveDir, importer }) => {
        const target = resolve(resolveDir, path).replace(/\.js$/, '.ts')
        if (importer === join(source, CLIENT)) {
          const file = relative(source, target)
          return isProduct(file) ? undefined : { path: join(ROOT, file) }
        }
        const file = relative(ROOT, target)
        const isOfUser = importer.startsWith(join(ROOT, 'test/stories/'))
        return isOfUser && isProduct(file) && existsSync(join(source, file)) ? { path: join(source, file) } : undefined
      }),
  }
}
