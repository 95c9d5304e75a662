# shellcheck shell=sh
# A package that stops its service also stops those that require it, but starts only its own again.

# Outlasts a failed installation, because the retry finds the services stopped. A boot starts them anyway.
SERVICES=/run/noderoll-patch-services

# Adds `CHANGE NAME STATE` for each enabled service that is active. The job of a timer ends by itself.
note_services() {
  systemctl show -p Id,SubState,UnitFileState,TriggeredBy --state=running,exited '*.service' |
    CHANGE=$(at_start 1) awk -v RS= -F '\n' '
      { for (at = 1; at <= NF; at++) { split($at, part, "="); unit[part[1]] = part[2] } }
      unit["UnitFileState"] == "enabled" && unit["TriggeredBy"] !~ /[.]timer/ { print "of-" ENVIRON["CHANGE"], unit["Id"], unit["SubState"] }
    ' >>$SERVICES || :
}

# The start serves a host with `reboot: never`. Only a boot may repeat a oneshot service, such as cloud-init.
restore_services() {
  grep -F "of-$(at_start 1) " $SERVICES | sort -u | while read -r _ service state; do
    [ "$(systemctl is-active -- "$service")" = inactive ] || continue
    [ "$(systemctl is-enabled -- "$service" 2>&1)" = enabled ] || continue
    printf '%s was stopped, so the host needs a reboot\n' "$service"
    touch /run/reboot-required
    [ "$state" != running ] || systemctl start --no-block -- "$service" || :
  done
  rm -f $SERVICES
}
