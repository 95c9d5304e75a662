import { type Effect, packagesBetween } from '../../../core/tasks/effect.ts'
import { printableLine } from '../../../core/text/printable.ts'

const MOST_LINES = 10_000
const MOST_WAYS_BACK = 2

/** `snapshot` prints the running kernel, the boot id and the packages. A list that has failed is left out. */
const SNAPSHOT = `
list_packages() {
  if command -v dpkg-query >/dev/null && [ -s /var/lib/dpkg/status ]; then
    timeout 20 dpkg-query -W -f 'package \${Package} \${Version} (\${db:Status-Status})\\n'
  else
    timeout 20 rpm -qa --qf 'package %{NAME} %{EVR}\\n'
  fi
}
snapshot() {
  {
    echo "kernel $(uname -r)"
    echo "boot $(cat /proc/sys/kernel/random/boot_id)"
    if list=$(list_packages 2>/dev/null); then
      echo listed
      printf '%s\\n' "$list" | sed -E '/ [(](not-installed|config-files)[)]$/d; s/ [(]installed[)]$//'
    fi
  } | LC_ALL=C sort -u
}
`

/**
 * Needs `task` and `change`. A retry keeps the snapshot of the first attempt, which may have installed everything.
 * A full disk must not stop `apply`, because that can be the repair.
 */
export const NOTE_BEFORE = `${SNAPSHOT}
effect=$task/effect
if [ -e "$effect/after" ] || [ "$(cat "$effect/change" 2>/dev/null)" != "$change" ]; then
  rm -rf "$effect" && mkdir "$effect" && snapshot > "$effect/before" && sync "$effect/before" &&
    echo "$change" > "$effect/change" && sync "$effect/change" "$effect" || :
fi
`

/**
 * Needs `task`. Arguments: the id of the change, or nothing for the unfinished one; and a line that marks the present
 * state as final, or nothing.
 */
export const READ_EFFECT = `${SNAPSHOT}
cd "$task/effect" 2>/dev/null && [ -s change ] || exit 0
if [ -z "$1" ]; then [ ! -e after ]; else [ "$(cat change)" = "$1" ]; fi || exit 0
if [ -e after ]; then after=$(cat after); else
  after=$(snapshot)
  [ -z "$2" ] || { printf '%s\\n' "$after" "$2" > after.new && sync after.new && mv after.new after; } || :
fi
for program in "$task"/state/revert-*; do [ ! -x "$program" ] || echo "back \${program##*/revert-}"; done
sed -n '/^package /!s/^/-/p' before
printf '%s\\n' "$after" | sed -n '/^package /!s/^/+/p'
printf '%s\\n' "$after" | LC_ALL=C comm -3 before - | sed -n 's/^package /-&/p; s/^\tpackage /+package /p' |
  head -n ${MOST_LINES} | cut -c 1-300
`

/** Reads the output of `READ_EFFECT`. Its lines begin with `-` for before, and with `+` for after. */
export function effectIn(output: string): Effect {
  const lines = output.split('\n')
  const all = (key: string): string[] =>
    lines.flatMap((line) => (line.startsWith(`${key} `) ? printableLine(line.slice(key.length + 1)) : []))
  const [[from], [to], [time = '']] = [all('-kernel'), all('+kernel'), all('+time')]
  if (from === undefined || to === undefined) return {}
  const [start = '', end = ''] = time.split(' ')
  return {
    ...(lines.includes('-listed') && lines.includes('+listed') && packagesBetween(all('-package'), all('+package'))),
    kernel: { from, to },
    rebooted: all('-boot')[0] !== all('+boot')[0],
    ...(Date.parse(start) <= Date.parse(end) && { outOfService: [{ start, end }] }),
  }
}

/** Returns what the programs `revert-*` in the output of `READ_EFFECT` restore. */
export function waysBackIn(output: string): string[] {
  return (output.match(/(?<=^back )[\w-]{1,30}$/gm) ?? []).slice(0, MOST_WAYS_BACK)
}
