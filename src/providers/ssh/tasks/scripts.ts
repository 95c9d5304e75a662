import { BUSY } from '../host-scripts.ts'
import { NOTE_BEFORE, READ_EFFECT } from './effect.ts'

/**
 * Each task has a folder here, which only root can read:
 * - `files/HASH`: the copied files.
 * - `state`: belongs to the programs.
 * - `check.log`: the output of the last `check`, with its errors at the end.
 * - `unfinished`: exists from the start of `apply` until its success.
 * - `effect`: the kernel and the packages `before` and `after` the last change, for the report.
 * - `runs/ID`: one run of `prepare` or `apply`. `boot` has the boot id of its start, and `exit` its exit code.
 */
export const TASKS = '/var/lib/noderoll/tasks'

const CHECK_SECONDS = 300
const MOST_DETAILS = 5_000
const LOG_END_BYTES = 16_384
const KEPT_RUNS = 20
const BOOT_ID = '/proc/sys/kernel/random/boot_id'

/** The first two arguments of each script: the name of the task, and the hash of its files. */
const BEGIN = `
umask 077
task=${TASKS}/$1
files=$task/files/$2
shift 2
`

/** Ends a script if the host lacks the files, or if a program of any task still runs. */
const MUST_BE_IDLE = `
[ -d "$files" ] || { echo missing; exit 0; }
units=$(systemctl list-units --plain --no-legend --full --state=active,activating,deactivating 'noderoll-task-*') || exit ${BUSY}
if [ -n "$units" ]; then set -- $units; echo "busy $1"; exit 0; fi
`

/**
 * Arguments: the checksum of the input, then the size and the path of each file in it. It calls `sync` only once,
 * because that of uutils flushes all file systems.
 */
export const INSTALL = `${BEGIN}
mkdir -p "$task/files" "$task/state" "$task/runs"
new=$(mktemp -d "$task/new.XXXXXX")
trap 'rm -rf "$new"' EXIT
cat > "$new/all"
[ "$(sha256sum < "$new/all")" = "$1  -" ] || { echo 'the files of the task did not arrive whole' >&2; exit ${BUSY}; }
shift
at=1 left=$#
while [ $left -gt 0 ]; do
  file=$new/files/$2
  mkdir -p "\${file%/*}"
  tail -c "+$at" "$new/all" | head -c "$1" > "$file"
  [ "$(stat -c %s "$file")" = "$1" ]
  chmod 700 "$file"
  at=$((at + $1))
  shift 2
  set -- "$@" "$file"
  left=$((left - 2))
done
sync "$@"
mv -T "$new/files" "$files" 2>/dev/null || [ -d "$files" ]
`

/** Argument: the command that sets the environment. */
export const CHECK = `${BEGIN}
with=$1
${MUST_BE_IDLE}
[ ! -e "$task/unfinished" ] || echo unfinished
out=$(mktemp "$task/out.XXXXXX") log=$(mktemp "$task/log.XXXXXX")
trap 'rm -f "$out" "$log"' EXIT
code=0
(cd "$files" && umask 022 && exec timeout -k 5 ${CHECK_SECONDS} sh -c "exec $with ./check") >"$out" 2>"$log" </dev/null || code=$?
cat "$out" "$log" > "$task/check.log"
echo "exit $code"
printf 'said %s\\n' "$(tail -c 65536 "$out" | sed '/^[[:space:]]*$/d' | tail -n 1 | cut -c 1-2000)"
grep -aE '^noderoll-(update|reverted|warning|kernel|unmatched): ' "$out" | head -n ${MOST_DETAILS} | cut -c 1-1000
`

/** The main process of the unit. Arguments: the folder of the run, the files, the program, and the id of the change. */
const UNIT = `
run=$1 change=$4 task=$1/../.. unfinished=$1/../../unfinished
umask 077
[ ! -e "$run/boot" ] || exit 0
[ "$3" != apply ] || { : > "$unfinished"; sync "$unfinished"; }
cat ${BOOT_ID} > "$run/boot"
sync "$run/boot" "$run" "$run/.." "$run/../.."
if [ "$3" = apply ]; then ${NOTE_BEFORE}fi
code=0
[ ! -e "$2/$3" ] || (cd "$2" && umask 022 && exec sh "$run/command") >"$run/log" 2>&1 </dev/null || code=$?
if [ "$3" = apply ] && [ $code = 0 ]; then sync -f "$run"; rm -f "$unfinished"; fi
echo $code > "$run/exit.new"
sync "$run/exit.new"
mv "$run/exit.new" "$run/exit"
sync "$run"
`

/** A unit that does not exist also reports success, so only its state and the files of the run count. */
const IS_ACTIVE = `
is_active() {
  state=$(systemctl show -p ActiveState --value "$1") || exit ${BUSY}
  case $state in inactive|failed) return 1; esac
}
`

/** Arguments: the id of the run, its unit, the program, the command that sets the environment, and the id of the change. */
export const START = `${BEGIN}${IS_ACTIVE}
run=$task/runs/$1 unit=$2 program=$3 with=$4 change=$5
mkdir -p ${TASKS}
exec 9>${TASKS}/.lock
flock -w 30 9 || exit ${BUSY}
if is_active "$unit" || [ -e "$run/boot" ]; then exit 0; fi
${MUST_BE_IDLE}
for old in $(ls -t "$task/runs" | tail -n +${KEPT_RUNS}); do rm -rf "$task/runs/$old"; done
for old in "$task"/files/*; do [ "$old" = "$files" ] || rm -rf "$old"; done
mkdir -p "$run" "$task/state"
printf 'exec %s ./%s\\n' "$with" "$program" > "$run/command"
cat > "$run/unit" <<'UNIT'${UNIT}UNIT
systemctl reset-failed 'noderoll-task-*' 2>/dev/null || :
systemd-run --quiet --unit="$unit" --description="noderoll task \${task##*/}: $program" -p IgnoreSIGPIPE=no \\
  /bin/sh -eu "$run/unit" "$run" "$files" "$program" "$change" || exit ${BUSY}
`

/** Arguments: the id of the run, and its unit. Reads the unit first, because the run can end between the two reads. */
export const STATE = `${BEGIN}${IS_ACTIVE}
run=$task/runs/$1
if is_active "$2"; then echo running
elif [ -e "$run/exit" ]; then echo "ended $(cat "$run/exit") $(cat ${BOOT_ID})"
elif [ ! -e "$run/boot" ]; then echo notStarted
elif [ "$(cat "$run/boot")" = "$(cat ${BOOT_ID})" ]; then echo killed
else echo rebooted
fi
`

export const EFFECT = `${BEGIN}${READ_EFFECT}`

/** Argument: the path of a log. Drops a line that is cut, because nothing would show that it begins with a password. */
export const LOG_END = `${BEGIN}
[ -f "$1" ] || exit 0
{ echo; tail -c ${LOG_END_BYTES} "$1"; } | tail -c ${LOG_END_BYTES} | sed 1d
`
