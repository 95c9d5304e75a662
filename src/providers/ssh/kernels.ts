import type { RebootSignal } from '../../core/model/machine.ts'
import { printableLine } from '../../core/text/printable.ts'

/** Contains the release of the kernel that a host runs on purpose, as `uname -r` prints it. */
const PINNED_KERNEL = '/etc/noderoll/pinned-kernel'

/**
 * Prints the lines that `kernelSignalIn` reads. An update can keep the release of a kernel. Most images contain their
 * release and the date of their build as plain text.
 */
export const KERNELS = `
running=$(uname -r) pinned=$(awk '/^[ \\t]*[^# \\t\\r]/ { print $1; exit }' ${PINNED_KERNEL} 2>/dev/null) || :
echo "running $running"
[ -z "$pinned" ] || echo "pinned $pinned"
for image in /boot/vmlinu[xz]-[0-9]*; do [ ! -s "$image" ] || echo "installed \${image#*-}"; done
image=/boot/vmlinuz-$running
if grep -qsaF "$running (" "$image" && ! grep -qaF "$(uname -v)" "$image"; then echo "rebuilt $running"; fi
`

/** Compares the running kernel with the pinned one, or else with the newest of its flavour. Null if there is neither. */
export function kernelSignalIn(lines: readonly string[]): RebootSignal | null {
  const all = (word: string): string[] =>
    lines.flatMap((line) => (line.startsWith(`${word} `) ? printableLine(line.slice(word.length).trim()) : []))
  const [running] = all('running')
  const [pinned] = all('pinned')
  if (running === undefined) return null
  const yes = (but: string, nextKernel?: string): RebootSignal => ({
    kind: 'yes',
    why: `it runs kernel ${running}, but ${but}`,
    ...(nextKernel && { nextKernel }),
  })
  if (pinned !== undefined) return pinned === running ? { kind: 'no' } : yes(`${PINNED_KERNEL} names ${pinned}`, pinned)
  const installed = all('installed').filter((release) => flavourOf(release) === flavourOf(running))
  const newest = installed.sort(byVersion).at(-1)
  if (newest !== undefined && byVersion(newest, running) > 0) return yes(`${newest} is installed`, newest)
  if (all('rebuilt').length > 0) return yes('another build of it is installed')
  return installed.includes(running) ? { kind: 'no' } : null
}

/** Debian, Ubuntu and SUSE end a release with its flavour, such as `-cloud-amd64`. On RHEL, only the letters tell. */
function flavourOf(release: string): string {
  return /-[a-z].*/.exec(release)?.[0] ?? release.replace(/[^a-z]/g, '')
}

/** The numbers before the first letter count first, so `427.2.1.el9_4` is newer than `427.el9`. */
function byVersion(a: string, b: string): number {
  const compare = (without: RegExp): number => {
    const numbers = (release: string): string => release.replace(without, '').match(/\d+/g)?.join('.') ?? ''
    return numbers(a).localeCompare(numbers(b), 'en', { numeric: true })
  }
  return compare(/[a-z].*/) || compare(/[-.][a-z][^.]*$/)
}
