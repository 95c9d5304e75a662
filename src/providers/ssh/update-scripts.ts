/**
 * The scripts that change the services of a host. Their first argument is the role. `host-scripts.ts` describes the
 * stored files.
 */
import { BUSY, LOCKED } from './host-scripts.ts'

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

/** systemd drops requests while it executes itself again, for example after an update of its package. */
const UNITS = `
# Arguments: properties, and the service. Assign the output to a variable, so that a failure ends the script.
show() { systemctl show -p "$1" --value "$2.service" || exit ${BUSY}; }
reload() { systemctl daemon-reload || exit ${BUSY}; }
state_before() { while read -r unit was; do [ "$unit" != "$1" ] || { echo "$was"; break; }; done < "$before"; }
# Records the state of a service, and of all services that systemd stops together with it. The first record counts.
remember() {
  [ -z "$(state_before "$1")" ] || return 0
  was=$(show SubState "$1")
  others=$(show RequiredBy,BoundBy,ConsistsOf "$1")
  printf '%s %s\\n' "$1" "$was" >> "$before"
  for other in $others; do
    case $other in *.service) remember "\${other%.service}"; esac
  done
}
# Arguments: start, restart or stop, and the service. Sets refusal if systemd has done nothing, for example because the
# unit is not valid. The old process then still runs, and would pass the health check.
control() {
  refusal=
  old_run=$(show InvocationID "$2")
  for _ in first again; do
    # Without this, systemd refuses to start a service that has crashed too often.
    systemctl reset-failed "$2.service" 2>/dev/null || :
    # A service that never becomes ready must not keep the lock.
    said=$(timeout 120 systemctl "$1" "$2.service" 2>&1) && return 0
    queued=$(show Job "$2")
    run=$(show InvocationID "$2")
    # The health check decides whether a new run works.
    [ "$run" = "$old_run" ] || return 0
  done
  [ -z "$queued" ] || { echo "systemd still waits to $1 $2; on the host, run: systemctl list-jobs" >&2; exit ${BUSY}; }
  said=$(echo "$said" | sed -n '1{s/^Failed to [^:]*: //;s/[.]$//;p}')
  refusal="systemd did not $1 $2 ($said); check its unit in the release and on the host. For its log, run: journalctl -u $2"
}
fail_if_refused() { [ -z "$refusal" ] || { echo "$refusal" >&2; exit 1; }; }
# Older noderoll versions recorded no states. They expected that each service with a unit runs.
for name in $open; do
  [ ! -f "$name/unconfirmed" ] || continue
  for one in $services; do
    loaded=$(show LoadState "$one")
    if [ "$loaded" = not-found ]; then echo "$one dead"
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
replaced=$(show InvocationID "$name")
if ! is_open "$name"; then rm -rf "$name/job" "$name/old"; mkdir "$name/old"; : > "$name/previous"; fi
rm -f "$name/reverted"
: > "$name/unconfirmed"
echo "$replaced" > "$name/trial"
printf %s "$token" > "$name/job"
sync "$before" "$name/previous" "$name"
process=/proc/$(show MainPID "$name")/exe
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
reload
control restart "$name"
fail_if_refused
run=$(show InvocationID "$name")
sum=$(sha256sum < "$name/next")
echo "$run \${sum%% *}" > "$name/started"
`

/** Arguments: the service, and systemd's id of the run that has passed the health check. */
export const ACCEPT = `${IN_ROLE}${UNITS}
run=$(show InvocationID "$1")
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
# A service that does not start must not hold up the others. The health check finds it later.
put_back() {
  control "$@"
  now=$(show ActiveState "$2")
  case $now in inactive|failed) ;; *) fail_if_refused; esac
}
for name in $left; do
  : > "$name/unconfirmed"
  : > "$name/trial"
  printf %s "$token" > "$name/job"
  sync "$name"
done
for name in $left; do
  if was_stopped "$name"; then put_back stop "$name"; fi
  while read -r old mode owner path; do
    if [ "$old" = - ]; then rm -f "$path"
    elif [ -e "$old" ] || [ -L "$old" ]; then replace -a "$old" "$mode" "$owner" "$path"
    elif ! has_rights "$mode" "$owner" "$path"; then chown "$owner" "$path"; chmod "$mode" "$path"; fi
  done < "$name/previous"
done
[ -z "$left" ] || reload
for name in $left; do
  was_stopped "$name" || put_back restart "$name"
  run=$(show InvocationID "$name")
  echo "$run restored" > "$name/started"
  printf %s "$token" > "$name/reverted"
done
while read -r name was; do
  case $was in running|exited) systemctl -q is-active "$name.service" || put_back start "$name"; esac
done < "$before"
sed -n 's/\\(.*\\) running$/ran \\1/p' "$before"
`

/** Argument: the token. Ends the updates that this job has reverted. */
export const FINISH_REVERT = `${IN_ROLE}
for name in $open; do
  [ "$(cat "$name/reverted" 2>/dev/null)" != "$1" ] || rm -f "$name/trial" "$name/unconfirmed"
done
`
