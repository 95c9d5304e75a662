# shellcheck shell=sh
# Finds the automatic updates of this host. They know nothing of drains, and also change the versions after a canary.

check_automatic_updates() {
  ! command -v unattended-upgrade >/dev/null || check_unattended_upgrades
  [ ! -d /etc/dnf ] || check_dnf_automatic
}

# warn_automatic TOOL REBOOTS UNIT: unlike `disable`, `mask` outlasts the presets that a package can apply again.
warn_automatic() {
  acts='installs updates'
  [ "$2" != true ] || acts='installs updates and reboots'
  warn "$1 $acts without a drain; to turn it off, run this there as root: systemctl mask --now $3"
}

# A stopped unit that is enabled starts again after the reboot.
is_on() {
  systemctl -q is-active "$1" 2>/dev/null || [ "$(systemctl is-enabled "$1" 2>/dev/null)" = enabled ]
}

# The conditions are those of apt.systemd.daily and unattended-upgrade-shutdown.
check_unattended_upgrades() {
  periodic=1 interval=0 reboots=false at_shutdown=false
  eval "$(apt-config shell periodic APT::Periodic::Enable interval APT::Periodic::Unattended-Upgrade \
    reboots Unattended-Upgrade::Automatic-Reboot/b at_shutdown Unattended-Upgrade::InstallOnShutdown/b)"
  if [ "$periodic" != 0 ] && [ "$interval" != 0 ] && is_on apt-daily-upgrade.timer; then
    warn_automatic unattended-upgrades "$reboots" apt-daily-upgrade.timer
  fi
  if [ "$at_shutdown" = true ] && is_on unattended-upgrades.service; then
    warn 'unattended-upgrades installs further updates at each reboot; to turn it off, run this there as root: systemctl mask --now unattended-upgrades.service'
  fi
}

# The command of a timer can name another file, and its options override `apply_updates`.
check_dnf_automatic() {
  # With dnf 5, dnf-automatic.timer can be another name of the first timer.
  for unit in dnf5-automatic dnf-automatic dnf-automatic-install; do
    is_on "$unit.timer" || continue
    [ "$(systemctl show -p Id --value "$unit.timer")" = "$unit.timer" ] || continue
    line=$(systemctl show -p ExecStart --value "$unit.service") || continue
    settings=$(echo "$line" | tr ' ' '\n' | grep -m 1 '^/.*[.]conf$') || settings=/etc/dnf/automatic.conf
    case $line in
      *--no-installupdates*) continue ;;
      *--installupdates*) ;;
      *) automatic_setting apply_updates | grep -qixE '1|yes|true|on' || continue ;;
    esac
    case $(automatic_setting reboot) in when-*) reboots=true ;; *) reboots=false ;; esac
    warn_automatic dnf-automatic "$reboots" "$unit.timer"
  done
}

# Prints the last value of an option in the section `commands`. Only dnf 5 has the first two files.
automatic_setting() {
  grep -hs '' /usr/share/dnf5/dnf5-plugins/automatic.conf /etc/dnf/dnf5-plugins/automatic.conf "$settings" |
    tr -d " \t\r\"'" | awk -F = -v name="$1" '
      /^(\357\273\277)?\[/ { inside = /\[commands\]/ }
      inside && $1 == name { value = $2 }
      END { print value }'
}
