// @ts-check
// Finds or installs ShellCheck for `npm run check`.
import { join } from 'node:path'
import { cacheFolder, condaInstall, fillOnce, onPath } from '../cache.mjs'
import { unpackPackages } from './host-packages.mjs'

const VERSION = '0.10.0'

/** @returns {Promise<string>} the path of the program */
export async function ensureShellCheck() {
  return (
    onPath(['shellcheck']) ??
    join(await fillOnce(join(cacheFolder(), 'shellcheck'), install, console.error), 'usr/bin/shellcheck')
  )
}

/** @param {string} folder */
async function install(folder) {
  if (await condaInstall('shellcheck', VERSION, join(folder, 'usr'), console.error)) return
  if (!onPath(['apt-get'])) throw new Error('the check of shell files needs ShellCheck; install shellcheck on the PATH')
  await unpackPackages(['shellcheck'], folder, console.error)
}
