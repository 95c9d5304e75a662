/**
 * The scripts that change the services of a host. Their first argument is the role. `host-scripts.ts` describes the
 * stored files.
 */
import { BUSY, LOCKED } from './host-scripts.js'

/** Sets `services` to the prepared services of the role, and `open` to those whose old files are still needed. */
const IN_ROLE = `${LOCKED}
role=$1; shift
before=before:$role
is_open() { [ -f "$1/trial" ] || [ -f "$1/unconfirmed" ]; }
services= open=
for manifest in */next; do
  [ -f "$manifest" ] && read -r json < "$manifest" || continue
  case $json in *'"role":"'$role'"'*) ;; *) continue; esac
  services="$services \${manifest%/next}"
  if is_open "\${manifest%/next}"; then open="$open \${manifest%/next}"; fi
done
`

const UNITS = `
state_before() { while read -r unit was; do [ "$unit" != "$1" ] || { echo "$was"; break; }; done < "$before"; }
# Records the state of a service, and of all services that systemd stops together with it. The first record counts.
remember() {
  [ -z "$(state_before "$1")" ] || return 0
  was=$(systemctl show -p SubState --value "$1.service") || exit ${BUSY}
  printf '%s %s\\n' "$1" "$was" >> "$before"
  for other in $(systemctl show -p RequiredBy,BoundBy,ConsistsOf --value "$1.service"); do
    case $other in *.service) remember "\${other%.service}"; esac
  done
}
# Arguments: start or restart, and the service.
launch() {
  # Without this, systemd refuses to start a service that has crashed too often.
  systemctl reset-failed "$2.service" 2>/dev/null || :
  # The health check decides whether the start was successful. A service that never becomes ready must not keep the lock.
  timeout 120 systemctl "$1" "$2.service" 2>/dev/null || :
}
# Older noderoll versions recorded no states. They expected that each service with a unit runs.
for name in $open; do
  [ ! -f "$name/unconfirmed" ] || continue
  for one in $services; do
    if [ "$(systemctl show -p LoadState --value "$one.service")" = not-found ]; then echo "$one dead"
    elif is_open "$one" && grep -q "^- .*/$one.service$" "$one/previous"; then echo "$one dead"
    else echo "$one running"; fi
  done > "$before"
  : > "$name/unconfirmed"
done
`

const FILES = `
# Arguments: mode, owner, path.
has_rights() {
  for rights in $(stat -Lc '%03a=%U:%G %03a=%u:%g %03a=%U:%g %03a=%u:%G' "$3"); do [ "$rights" != "$1=$2" ] || return 0; done
  return 1
}
# Arguments: option of cp, source, mode, owner, path. Takes one step, so that no process reads an incomplete file.
replace() {
  (umask 022; mkdir -p "\${5%/*}/")
  new=$5.noderoll
  rm -f "$new"
  cp "$1" "$2" "$new" && { [ -L "$new" ] || { chown "$4" "$new" && chmod "$3" "$new" && sync "$new"; }; } &&
    mv -fT "$new" "$5" || { rm -f "$new"; exit 1; }
}
`

/** `save PATH SOURCE` keeps the last working state of a file. Of all unconfirmed updates, the first copy counts. */
const SAVE = `
keep() { rm -f "$2.new"; cp "$3" "$1" "$2.new"; [ -L "$2.new" ] || sync "$2.new"; mv -f "$2.new" "$2"; }
save() {
  for one in $open $name; do
    while read -r old _ _ saved; do
      [ "$saved" = "$1" ] || continue
      # Older noderoll versions also listed the files that they did not change, but kept no copy of them.
      [ "$old" = - ] || [ -e "$old" ] || [ -L "$old" ] || [ ! -e "$1" ] || keep "$1" "$old" -a
      return 0
    done < "$one/previous"
  done
  if [ -e "$2" ] || [ -L "$2" ]; then
    old="$name/old/$(wc -l < "$name/previous")"
    if [ "$1" = "$2" ]; then keep "$2" "$old" -a; else keep "$2" "$old" -L; fi
    echo "$old $(stat -Lc '%a %u:%g' "$2" 2>/dev/null || echo - -) $1" >> "$name/previous"
  else echo "- - - $1" >> "$name/previous"; fi
  sync "$name/old" "$name/previous"
}
`

/**
 * Arguments: the token, the service, and the text that the caller has read from `started`. Installs the prepared files
 * and restarts the service. Does nothing if `started` has changed, because the service has then already restarted.
 */
export const UPDATE = `${IN_ROLE}${UNITS}${FILES}${SAVE}
token=$1 name=$2
[ "$(cat "$name/started" 2>/dev/null)" = "$3" ] || exit 0
[ -n "$open" ] || : > "$before"
for one in $services; do remember "$one"; done
if ! is_open "$name"; then rm -rf "$name/job" "$name/old"; mkdir "$name/old"; : > "$name/previous"; fi
rm -f "$name/reverted"
: > "$name/unconfirmed"
: > "$name/trial"
printf %s "$token" > "$name/job"
sync "$before" "$name/previous" "$name"
process=/proc/$(systemctl show -p MainPID --value "$name.service")/exe
program=$(readlink "$process") || :
tail -n +2 "$name/next" | while read -r sum mode owner path; do
  [ ! -d "$path" ] || { echo "$path is a folder; write the path of a file in services.yaml" >&2; exit 1; }
  # If another tool has replaced the program, only the running process still has the version that works.
  [ "$program" != "$path (deleted)" ] || save "$path" "$process"
  from=files/$sum
  if [ -f "$path" ] && [ "$(sha256sum < "$path")" = "$sum  -" ]; then
    # Each change of a file makes all services that list it out of date.
    if has_rights "$mode" "$owner" "$path"; then continue; fi
    from=$path
  fi
  save "$path" "$path"
  replace -L "$from" "$mode" "$owner" "$path"
  restorecon "$path" 2>/dev/null || :
done
# NeedDaemonReload misses some changes, such as the first drop-in of a unit.
systemctl daemon-reload
launch restart "$name"
run=$(run_of "$name")
sum=$(sha256sum < "$name/next")
echo "$run \${sum%% *}" > "$name/started"
`

/** Arguments: the service, and systemd's id of the run that has passed the health check. */
export const ACCEPT = `${IN_ROLE}${UNITS}
run=$(run_of "$1")
[ "$run" != "$2" ] || rm -f "$1/trial"
`

/** Argument: the token. Confirms the accepted services, and deletes the prepared files that are no longer needed. */
export const CONFIRM = `${IN_ROLE}
[ -n "$open" ] || exit 0
installed=
for name in $open; do
  [ ! -f "$name/trial" ] || [ -f "$name/removed" ] || continue
  printf %s "$1" > "$name/job"
  rm -f "$name/trial" "$name/unconfirmed"
  sync "$name/job" "$name"
  sum=$(sha256sum < "$name/next")
  if grep -qs " \${sum%% *}$" "$name/started"; then installed="$installed $name/next"; fi
done
needed=$(for manifest in */next; do
  case "$installed " in *" $manifest "*) ;; *) [ -f "\${manifest%/next}/removed" ] || cat "$manifest"; esac
done)
for file in files/*; do case $needed in *"\${file#files/}"*) ;; *) rm -f "$file"; esac; done
`

/**
 * Arguments: the token, and services in the order of their restarts. Restores all files before the first restart,
 * because services can share files. Prints the services that ran before the update.
 */
export const REVERT = `${IN_ROLE}${UNITS}${FILES}
token=$1; shift
left=
for name in "$@"; do [ "$(cat "$name/reverted" 2>/dev/null)" = "$token" ] || left="$left $name"; done
was_stopped() { case $(state_before "$1") in dead|failed) ;; *) false; esac; }
for name in $left; do
  : > "$name/unconfirmed"
  : > "$name/trial"
  printf %s "$token" > "$name/job"
  sync "$name"
done
for name in $left; do
  if was_stopped "$name"; then timeout 120 systemctl stop "$name.service" 2>/dev/null || :; fi
  while read -r old mode owner path; do
    if [ "$old" = - ]; then rm -f "$path"
    elif [ -e "$old" ] || [ -L "$old" ]; then replace -a "$old" "$mode" "$owner" "$path"
    elif ! has_rights "$mode" "$owner" "$path"; then chown "$owner" "$path"; chmod "$mode" "$path"; fi
  done < "$name/previous"
done
[ -z "$left" ] || systemctl daemon-reload
for name in $left; do
  was_stopped "$name" || launch restart "$name"
  run=$(run_of "$name")
  echo "$run restored" > "$name/started"
  printf %s "$token" > "$name/reverted"
done
while read -r name was; do
  case $was in running|exited) systemctl -q is-active "$name.service" || launch start "$name"; esac
done < "$before"
sed -n 's/\\(.*\\) running$/ran \\1/p' "$before"
`

/** Argument: the token. Ends the updates that this job has reverted. */
export const FINISH_REVERT = `${IN_ROLE}
for name in $open; do
  [ "$(cat "$name/reverted" 2>/dev/null)" != "$1" ] || rm -f "$name/trial" "$name/unconfirmed"
done
`
