import { IDENTITY } from './host-identity.ts'

/**
 * Scripts that noderoll runs on the hosts. They need only a POSIX shell, coreutils, util-linux and systemd.
 *
 * `STATE/files` contains the prepared files. Their names are their checksums. Each service has a folder in `STATE`:
 * - `next`: the manifest of the prepared files.
 * - `removed`: exists if the last release does not list the service.
 * - `previous` and `old`: the list and the copies of the files that an update has changed, for a rollback.
 * - `trial`: exists from the first change until the service has passed its health check. An update writes
 *   systemd's id of the run that it must replace into this file. A rollback and older versions leave it empty.
 * - `unconfirmed`: exists from the first change until noderoll has confirmed or reverted the update of the machine.
 * - `job` and `reverted`: the token of the last job that handled the update, and of the job that reverted it.
 * - `started`: noderoll writes this file after it restarts the service. It contains systemd's id of the new run, and
 *   the checksum of the manifest. After a rollback, it contains `restored` instead of the checksum.
 *
 * `STATE/before:ROLE` lists the state that each unit had before the update of this role.
 */
const STATE = '/var/lib/noderoll'

const BEGIN = `
state=${STATE}
umask 077
mkdir -p $state/files
cd $state
`

/** A script ends with this exit code if noderoll must retry it. Example: another script is changing the host. */
export const BUSY = 75

/** A script ends with this exit code if noderoll cannot work with the host, so that a retry cannot help. */
export const UNSUPPORTED = 78

/** Only one script at a time may change the services of a host. */
export const LOCKED = `${BEGIN}
exec 9>lock
flock -w 30 9 || { echo 'an earlier update of this host is still running' >&2; exit ${BUSY}; }
`

/**
 * Arguments: units, `--`, and paths. The script adds the services that an earlier rollout prepared. Prints what
 * noderoll has stored on the host, and the state of the units, their processes and the files. It starts few processes,
 * because noderoll runs it several times for each node.
 */
export const READ = `
export LC_ALL=C
${IDENTITY}
units= paths=
if [ -d ${STATE} ]; then
  cd ${STATE}
  for manifest in */next; do
    [ -f "$manifest" ] || continue
    name=\${manifest%/next}
    units="$units $name.service"
    { read -r json; while read -r sum mode owner path; do paths="$paths $path"; done; } < "$manifest" || :
    printf 'manifest %s\\n' "$json"
    for mark in unconfirmed removed; do [ ! -f "$name/$mark" ] || echo "$mark $name"; done
    for note in trial started job; do [ ! -f "$name/$note" ] || { IFS= read -r text < "$name/$note" || :; echo "$note $name $text"; }; done
  done
  for file in files/*; do [ ! -f "$file" ] || echo "stored \${file#files/}"; done
fi
echo
while [ "$1" != -- ]; do case "$units " in *" $1 "*) ;; *) units="$units $1"; esac; shift; done; shift
properties=Id,LoadState,ActiveState,SubState,InvocationID,NeedDaemonReload,MainPID,ExecMainStartTimestamp,FragmentPath,DropInPaths,ExecStart
code=0; shown=$(TZ=UTC systemctl show -p "$properties" $units) || code=$?
case $shown in *InvocationID=*) ;; *)
  systemd=$(systemctl --version | sed -n '1s/^systemd \\([0-9]*\\).*/\\1/p')
  [ "\${systemd:-0}" -ge 232 ] || { echo "noderoll needs systemd 232 or newer, but found \${systemd:-none}; upgrade the host" >&2; exit ${UNSUPPORTED}; }
esac
[ $code = 0 ] || exit $code
used=
printf '%s\\n\\n' "$shown" | while read -r line; do
  case $line in
    MainPID=[1-9]*)
      exe=/proc/\${line#*=}/exe
      if program=$(readlink "$exe" 2>/dev/null); then
        printf 'Program=%s\\n' "$program"
        if [ "$exe" -ef "$program" ]; then used="$used $exe"; else echo ProgramReplaced=yes; fi
      fi;;
    ExecStart=*path=*) program=\${line#*path=}; used="$used \${program%% *}";;
    FragmentPath=?*|DropInPaths=?*) used="$used \${line#*=}";;
    '') [ -z "$used" ] || stat -Lc 'uses %d:%i' -- $used 2>/dev/null || :; used=
  esac
  printf '%s\\n' "$line"
done
stat -Lc 'file %n %d:%i:%s:%.Z %a %U:%G %u:%g' -- "$@" $paths 2>/dev/null || :
`

/** Arguments: paths. Prints one line for each file: its checksum. */
export const SUMS = `
for path in "$@"; do
  sum=$(sha256sum < "$path") || :
  echo "\${sum%% *}"
done
`

/** Argument: the checksum. Stores the file that arrives on the standard input. */
export const STORE = `${BEGIN}
new="files/.$1.$$"
trap 'rm -f "$new"' EXIT
cat > "$new"
[ "$(sha256sum < "$new")" = "$1  -" ] || { echo 'the copied file has a wrong checksum; check that no file in machines.release is changing, then start the rollout again' >&2; exit 1; }
sync "$new"
mv -f "$new" "files/$1"
`

/** Arguments: the service, and the checksum of the manifest. Stores the manifest that arrives on the standard input. */
export const PREPARE = `${LOCKED}
mkdir -p "$1"
cat > "$1/next.new"
[ "$(sha256sum < "$1/next.new")" = "$2  -" ] || exit ${BUSY}
sync "$1/next.new"
mv -f "$1/next.new" "$1/next"
rm -f "$1/removed"
`

/** Arguments: services that the release no longer lists. Keeps their old files, because a rollback can need them. */
export const REMOVE = `${LOCKED}
for name in "$@"; do : > "$name/removed"; done
`

/**
 * Arguments: the service, and its health command, which can be empty. Prints the state in systemd and the result of the
 * command.
 */
export const CHECK = `
systemctl show -p ActiveState,SubState,InvocationID "$1.service"
[ -z "$2" ] && exit 0
if said=$(timeout -k 1 5 sh -c "$2" 2>&1 </dev/null); then exit 0; else code=$?; fi
echo "HealthCode=$code"
printf '%s\\n' "Said=$(printf %s "$said" | tail -n 1 | cut -c 1-200)"
`

/** Arguments: services. Prints one line for each service: the version that its running program reports. */
export const VERSIONS = `
for name in "$@"; do
  pid=$(systemctl show -p MainPID --value "$name.service")
  printf '%s\\n' "$(timeout 5 "/proc/$pid/exe" --version 2>/dev/null </dev/null | head -n 1 | cut -c 1-100)"
done
`
