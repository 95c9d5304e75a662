# The recipe on RHEL, Fedora and their relatives, with dnf 4 or 5. common.sh describes the functions.

REFRESH_COMMAND='dnf --refresh makecache'
SIMULATE_COMMAND='dnf --assumeno upgrade'

# rpm does not record that a package is half installed. So these files exist until an installation has succeeded.
BEGUN=$NODEROLL_STATE/patch-unfinished
BEFORE=$NODEROLL_STATE/patch-before

# Without this variable, dnf 5 shortens the columns of its table.
export DNF5_FORCE_COLUMNS=500

# With `best`, an update that needs a newer kubelet would stop all other updates.
run_dnf() {
  dnf --setopt="cachedir=$CACHE/dnf" --setopt=keepcache=True --setopt=best=False \
    --setopt='*.skip_if_unavailable=False' "$@"
}

frozen_dnf() {
  run_dnf --setopt=metadata_expire=-1 --setopt='*.metadata_expire=-1' "$@"
}

upgrade() {
  frozen_dnf --exclude="$(echo "$KUBERNETES" | xargs | tr ' ' ,)" upgrade "$@"
}

refresh_index() {
  run_dnf -y --refresh makecache
}

unfinished_packages() {
  [ ! -e "$BEGUN" ] || cat "$BEGUN"
}

# dnf ends with 1 after the answer "no", as after an error. dnf 4 continues a row with a long name on the next line.
pending_packages() {
  plan=$(upgrade --assumeno) || echo "$plan" | grep -q '^Transaction Summary' || return 1
  echo "$plan" | awk '
    /^[^ ]/ { listed = /^(Installing|Upgrading|Downgrading|Removing)/ && !/[Gg]roups:/; fields = 0; next }
    !listed || NF == 0 { next }
    $1 == "replacing" { if (NF == 3) sub(/[.][^.]*$/, "", $2); print $2; next }
    { if (fields == 0) print $1; fields += NF; if (fields >= 6) fields = 0 }' | sort -u
}

# dnf 4 calls it `all`, and dnf 5 `*`.
newer_packages() {
  frozen_dnf -q --setopt='disable_excludes=all,*' repoquery --upgrades --queryformat '%{name}\n' | awk 'NF == 1'
}

download_updates() {
  [ -z "$pending" ] || upgrade -y --downloadonly
}

install_updates() {
  [ -z "$broken" ] || remove_replaced_versions
  plan_updates
  [ -n "$broken$pending" ] || return 0
  [ -n "$broken" ] || remember "$BEFORE" "$(rpm -qa)"
  doubtful=$(installed_since_begin)
  remember "$BEGUN" "$(printf '%s\n' "$broken" "$pending" | awk NF | sort -u)"
  [ -z "$pending" ] || with_all_scripts upgrade -y
  # The scripts of these packages may not have run, such as the one that builds the initramfs of a kernel.
  doubtful=$(rpm -qa | grep -xF -e "$doubtful") || :
  # shellcheck disable=SC2086
  [ -z "$doubtful" ] || with_all_scripts frozen_dnf -y reinstall $doubtful
  rm "$BEGUN" "$BEFORE"
}

# Prints the packages that earlier attempts have installed, with their versions.
installed_since_begin() {
  # shellcheck disable=SC2086
  [ -z "$broken" ] || rpm -qa $broken | grep -vxF -f "$BEFORE" || :
}

# rpm first installs all new versions, and then removes the old ones. An interruption leaves both.
remove_replaced_versions() {
  format='%{name} %{version}-%{release}.%{arch}\n'
  duplicates=$(frozen_dnf -q repoquery --duplicates --latest-limit=-1 --queryformat "$format")
  old=$(echo "$duplicates" | awk 'NR == FNR { begun[$1]; next } $1 in begun { print $1 "-" $2 }' "$BEGUN" -)
  # shellcheck disable=SC2086
  [ -z "$old" ] || rpm --erase --nodeps $old
}

# dnf can end with 0 although the installation script of a package has failed.
with_all_scripts() {
  output=$NODEROLL_STATE/patch-output
  { "$@" 2>&1 && echo 'dnf succeeded'; } | tee "$output"
  [ "$(tail -n 1 "$output")" = 'dnf succeeded' ] || exit 1
  if grep -E '%post(trans)?\(.*\) scriptlet failed' "$output"; then exit 1; fi
}
