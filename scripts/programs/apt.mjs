// Installs Debian packages that only the tests need.
import { onPath, run } from '../cache.mjs'

/** Time limits for apt-get in seconds. They include the wait for the package lock. */
const LONGEST_UPDATE = 120
const LONGEST_INSTALL = 300

/**
 * Finds one of `programs` on the PATH. If none exists, installs the Debian package, which needs root or `sudo` without
 * a password. If this fails, the error message starts with `why` and also contains `or`, another solution.
 * @param {{ programs: readonly string[], package: string, why: string, or?: string, log: (line: string) => void }} wanted
 * @returns {Promise<string>} the path of the program
 */
export async function ensureProgram({ programs, package: name, why, or = '', log }) {
  const there = onPath(programs)
  if (there) return there
  log(`installing the package ${name}`)
  const install = ['install', '-y', '-q', '--no-install-recommends', name]
  let said = ''
  try {
    // Ignore a failed update. The installation can still succeed with the old package lists.
    await aptGet(LONGEST_UPDATE, ['update', '-q']).catch(() => undefined)
    await aptGet(LONGEST_INSTALL, install)
  } catch (error) {
    said = ` (${error instanceof Error ? error.message : error})`
  }
  const installed = onPath(programs)
  if (installed) return installed
  throw new Error(`${why}, which is not installed: run \`sudo apt-get ${install.join(' ')}\`${or}${said}`)
}

/**
 * @param {number} seconds
 * @param {string[]} args
 */
export async function aptGet(seconds, args) {
  // Use the program `timeout`, because it also kills the child processes of apt-get.
  const limited = ['timeout', '--kill-after=10', `${seconds}`]
  const asked = ['env', 'DEBIAN_FRONTEND=noninteractive', 'apt-get', '-o', `DPkg::Lock::Timeout=${seconds}`, ...args]
  const [program = '', ...rest] = [...(process.getuid?.() === 0 ? [] : ['sudo', '-n']), ...limited, ...asked]
  await run(program, rest)
}
