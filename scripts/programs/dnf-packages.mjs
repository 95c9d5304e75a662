// Provides dnf for the simulated hosts, and the programs that build its packages and repositories.
import { join } from 'node:path'
import { cacheFolder, fillOnce, onPath, run } from '../cache.mjs'
import { unpackPackages } from './host-packages.mjs'

const PACKAGES = ['dnf', 'dnf-plugins-core', 'python3-dbus', 'rpm', 'createrepo-c']

/**
 * Unpacks Debian's packages into a folder. Installs nothing on this machine.
 * @param {{ log?: (line: string) => void }} [options]
 * @returns {Promise<string | null>} the folder, or null if this machine has all programs
 */
export async function ensureDnfPackages({ log = console.error } = {}) {
  if (['dnf', 'rpmbuild', 'createrepo_c'].every((program) => onPath([program]))) return null
  const fill = async (/** @type {string} */ folder) => {
    await unpackPackages(PACKAGES, folder, log)
    // Otherwise, each host would compile dnf at its first start. On a machine without Python, the hosts do that.
    await run('/usr/bin/python3', ['-m', 'compileall', '-q', join(folder, 'usr/lib/python3')]).catch(() => undefined)
  }
  return await fillOnce(join(cacheFolder(), `hosts-${PACKAGES.join('-')}`), fill, log)
}
