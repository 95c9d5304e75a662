# The recipe on Debian and Ubuntu. common.sh describes the functions.

REFRESH_COMMAND='apt-get update'
SIMULATE_COMMAND='apt-get --simulate upgrade'

# needrestart would restart containerd, the kubelet or this program. The reboot takes its place.
export DEBIAN_FRONTEND=noninteractive NEEDRESTART_SUSPEND=1 APT_LISTCHANGES_FRONTEND=none APT_LISTBUGS_FRONTEND=none
export UCF_FORCE_CONFFOLD=1

# Ubuntu offers a phased update only to some machines, so the canary might not get it.
apt_get() {
  apt-get -q -y -o "Dir::State::Lists=$CACHE/lists" -o "Dir::Cache=$CACHE" -o "Dir::Cache::Archives=$CACHE/archives" \
    -o APT::Get::Never-Include-Phased-Updates=true -o Acquire::Retries=3 -o DPkg::Lock::Timeout=600 \
    -o DPkg::Options::=--force-confdef -o DPkg::Options::=--force-confold "$@"
}

# A new kernel is a new package. --fix-broken adds the dependencies that an interrupted run has not unpacked.
upgrade() {
  apt_get -o "Dir::Etc::Preferences=$CACHE/preferences" --with-new-pkgs --fix-broken --no-remove "$@" upgrade
}

refresh_index() {
  mkdir -p "$CACHE/lists/partial" "$CACHE/archives/partial" &&
    write_preferences &&
    apt_get -o APT::Update::Error-Mode=any update
}

# Unlike a hold, this pin changes nothing for other users of apt. It comes first, because the first pin of a package wins.
write_preferences() {
  eval "$(apt-config shell own Dir::Etc::Preferences/f)"
  {
    printf 'Package: %s\nPin: version *\nPin-Priority: -1\n\n' "$(echo "$KUBERNETES" | xargs)"
    [ ! -f "$own" ] || cat "$own"
  } >"$CACHE/preferences.new" && mv "$CACHE/preferences.new" "$CACHE/preferences"
}

unfinished_packages() {
  [ -n "$(not_configured)" ] || return 0
  # Another run of apt looks the same, such as that of a timer after a boot. This command waits for its lock.
  apt_get -o DPkg::Lock::Timeout=45 check >/dev/null 2>&1 || :
  not_configured
}

not_configured() {
  dpkg-query -W -f '${db:Status-Status} ${db:Status-Eflag} ${Package}\n' |
    awk '$1 !~ /^(installed|not-installed|config-files)$/ || $2 != "ok" { print $3 }'
}

pending_packages() {
  plan=$(upgrade --simulate) && echo "$plan" | awk '$1 == "Inst" { print $2 }'
}

# Only an installed package has its old version in brackets.
newer_packages() {
  apt_get --simulate --ignore-hold --allow-change-held-packages dist-upgrade | awk '$1 == "Inst" && $3 ~ /^\[/ { print $2 }'
}

# A download needs no lock of dpkg, so it also works while another installation runs.
download_updates() {
  upgrade --download-only -o Debug::NoLocking=true
}

install_updates() {
  # If a bad package fails here again, the upgrade can still replace it with a repaired version.
  dpkg --force-confdef --force-confold --configure -a || :
  plan_updates
  upgrade
}
