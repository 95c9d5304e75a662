import { rm } from 'node:fs/promises'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { build } from 'esbuild'
import { cacheFolder, fillOnce, run } from '../../scripts/cache.mjs'
import type { Installation } from '../support/rollout/command-worker.js'

export const ROOT = fileURLToPath(new URL('../../', import.meta.url))

/** The commits of all releases, oldest first. README.md describes how to add one. */
export const RELEASES = ['5122eb5', '28dbdbb5', 'd6cf829c'] as const
export type Release = (typeof RELEASES)[number]

export const LAST_RELEASE: Release = 'd6cf829c'

/** False in a shallow clone and in a source archive. */
export function isInHistory(release: Release): Promise<boolean> {
  return run('git', ['cat-file', '-e', `${release}^{commit}`], { cwd: ROOT }).then(
    () => true,
    () => false,
  )
}

/** Builds a release once, from the git history into the cache, with the packages of its own lock file. */
export async function installRelease(release: Release): Promise<Installation> {
  const fill = async (cwd: string): Promise<void> => {
    console.log(`building the release ${release} once`)
    const archive = join(cwd, 'source.tar')
    await run('git', ['archive', '-o', archive, release, 'src', 'package.json', 'package-lock.json'], { cwd: ROOT })
    await run('tar', ['-xf', archive], { cwd })
    await rm(archive)
    await run('npm', ['ci', '--omit=dev', '--ignore-scripts', '--prefer-offline', '--no-audit', '--no-fund'], { cwd })
    await build({ absWorkingDir: cwd, entryPoints: ['src/**/*.ts'], outdir: 'dist', format: 'esm', target: 'node20' })
    const { command, bundle } = installationIn(cwd)
    await run(process.execPath, [command, 'worker', '--write-bundle', bundle], { cwd })
  }
  return installationIn(await fillOnce(join(cacheFolder(), `release-${release}`), fill, console.log))
}

function installationIn(folder: string): Installation {
  return { command: join(folder, 'dist/cli/main.js'), bundle: join(folder, 'dist/workflow-bundle.js') }
}
