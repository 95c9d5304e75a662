# The recipe on RHEL, Fedora and their relatives, with dnf 4 or 5. common.sh describes the functions.

SIMULATE_COMMAND='dnf --assumeno upgrade'
UPGRADE_COMMAND='dnf --refresh upgrade'
KERNEL_PACKAGES='kernel*'
MAKE_ROOM="remove an old kernel with 'dnf remove'"
HEADERS='kernel*-devel'
GET_HEADERS='install kernel-devel, or that of your kind of kernel'
FIND_OLD='Get these files from another host or from the vault of your distribution, and install them with dnf downgrade'
# A host needs the scripts of these packages to boot, to accept a login, or to run pods.
VITAL="kernel|kmod|dracut|grub|shim|microcode|glibc|systemd|openssl|openssh|$RUNTIME"

# rpm does not record that a package is half installed. So these files exist until an installation has succeeded.
BEGUN=$NODEROLL_STATE/patch-unfinished
BEFORE=$NODEROLL_STATE/patch-before
# The packages whose script has failed in the last installation.
WARNED=$NODEROLL_STATE/patch-warned

# Without this variable, dnf 5 shortens the columns of its table.
export DNF5_FORCE_COLUMNS=500

# With `best`, an update that needs a newer kubelet would stop all other updates.
run_dnf() {
  [ ! -s "$CACHE/ignored" ] || set -- --disablerepo="$(cat "$CACHE/ignored")" "$@"
  dnf --setopt="cachedir=$CACHE/dnf" --setopt=keepcache=True --setopt=best=False \
    --setopt='*.skip_if_unavailable=False' "$@"
}

frozen_dnf() {
  run_dnf --setopt=metadata_expire=-1 --setopt='*.metadata_expire=-1' "$@"
}

upgrade() {
  [ -z "${kernel_limit:-}" ] || set -- --setopt="installonly_limit=$kernel_limit" "$@"
  frozen_dnf --exclude="$(excluded_packages | tr ' ' ,)" upgrade "$@"
}

# dnf keeps its first copy of a key in the cache, also after the host has got a new one.
refresh_index() {
  make_cache || [ -n "$failed" ] || return 1
  stale=$(printf %s "$failed$ignored" | awk -F '|' '$3 ~ / key/ { print $1 }')
  for id in $stale; do rm -rf "$CACHE/dnf/$id"-*; done
  if [ -n "$stale" ]; then make_cache; else [ -z "$failed" ]; fi
}

# dnf stops at the first repository that fails.
make_cache() {
  ignored=
  : >"$CACHE/ignored"
  until try_refresh run_dnf -y --refresh makecache; do
    ids=$(printf %s "$ignored" | cut -d '|' -f 1 | sort -u | paste -sd ,)
    case $said in *'no enabled repositories'*) refuse "this host cannot get updates, because it has no repository; $ENABLE" ;; esac
    [ -z "$failed" ] && [ "$ids" != "$(cat "$CACHE/ignored")" ] || return 1
    echo "$ids" >"$CACHE/ignored"
  done
}

# A mirror can have any URL, but the manual of Kubernetes names the id.
is_kubernetes_source() {
  [ "$1" = kubernetes ] ||
    awk -v id="[$1]" '/^\[/ { own = $1 == id } own && /^baseurl/' /etc/yum.repos.d/*.repo | grep -qE "$KUBERNETES_URLS"
}

unfinished_packages() {
  [ ! -e "$BEGUN" ] || cat "$BEGUN"
}

# dnf ends with 1 after the answer "no", as after an error. dnf 4 continues a row with a long name on the next line.
pending_changes() {
  plan=$(upgrade --assumeno) || echo "$plan" | grep -q '^Transaction Summary' || return 1
  { rpm -qa --queryformat '= %{name} %{evr}\n' | sort_versions -V && echo "$plan"; } | awk '
    $1 == "=" { installed[$2] = $3; next }
    /^[^ ]/ { listed = /^(Installing|Upgrading|Downgrading|Removing)/ && !/[Gg]roups:/; removes = /^Removing/; row = ""; next }
    !listed || NF == 0 { next }
    $1 == "replacing" { if (NF == 3) sub(/[.][^.]*$/, "", $2); print $2, "-", "-"; next }
    split(row = row " " $0, cell) >= 6 {
      row = ""
      sub(/^0:/, "", cell[3])
      print cell[1], (removes ? cell[3] " -" : (cell[1] in installed ? installed[cell[1]] : "-") " " cell[3])
    }'
}

# dnf 4 calls it `all`, and dnf 5 `*`.
newer_packages() {
  frozen_dnf -q --setopt='disable_excludes=all,*' repoquery --upgrades --queryformat '%{name}\n' | awk 'NF == 1'
}

system_packages() {
  rpm -qa --queryformat '%{name}\n' glibc systemd openssl kernel
}

offered_packages() {
  frozen_dnf -q --setopt='disable_excludes=all,*' repoquery --available --queryformat '%{name} %{repoid}\n' "$@" | awk 'NF == 2'
}

# The cache has a folder for each URL that an id has had. Each refresh touches a file in the current one.
# shellcheck disable=SC2012
index_times() {
  while read -r id; do
    used=$(ls -t "$CACHE/dnf/$id"-????????????????/repodata/* 2>/dev/null | head -n 1)
    grep -soE '<timestamp>[0-9]+' "${used%/*}/repomd.xml" | cut -d '>' -f 2
  done
}

# The repositories of Amazon Linux show only the installed release, unless a variable names another.
is_amazon_linux() {
  grep -qsxE 'ID="?amzn"?' /etc/os-release && grep -qsE '^(mirrorlist|baseurl).*[$][{]?releasever' /etc/yum.repos.d/*.repo
}

chosen_release() {
  cat /etc/dnf/vars/releasever /etc/yum/vars/releasever 2>/dev/null | head -n 1
}

check_host() {
  ! is_amazon_linux || [ -n "$(chosen_release)" ] ||
    refuse 'this host cannot get updates, because Amazon Linux is locked to its release; run this there as root: echo latest >/etc/dnf/vars/releasever'
  [ ! -s "$WARNED" ] ||
    warn "a script of $(say_names "$(cat "$WARNED")") failed in the last patch; read 'dnf history info' on the host"
}

locked_release() {
  ! is_amazon_linux || [ "$(chosen_release)" = latest ] ||
    echo "Amazon Linux after $(chosen_release), because releasever is not latest"
}

# A major release, such as 9, still gets each minor one. The last file belongs to subscription-manager.
check_release() {
  warn_of_lock '^' /etc/dnf/vars/releasever 'correct that file' ||
    warn_of_lock '^' /etc/yum/vars/releasever 'correct that file' ||
    warn_of_lock '^releasever *= *' /etc/dnf/dnf.conf 'remove releasever there' ||
    warn_of_lock '.*"releaseVer": *"' /var/lib/rhsm/cache/releasever.json "run 'subscription-manager release --unset'" || :
}

# warn_of_lock PREFIX FILE REMEDY
warn_of_lock() {
  release=$(sed -nE "s/$1([0-9]+[.][0-9.]+).*/\\1/p" "$2" 2>/dev/null | head -n 1)
  [ -n "$release" ] && warn "locked release: this host gets only the updates of $release, as $2 shows; to get later ones, $3"
}

new_kernels() {
  echo "$updates" | awk '$1 ~ /^kernel[0-9.]*(-(uek|rt|64k|debug|ml|lt))?(-core)?$/ { sub(/-core$/, "", $1); print $1, $3 }' | sort -u
}

spare_initramfs_kib() { echo 0; }

next_boot_loses_modules() { false; }

lost_modules() { :; }

# dnf keeps `installonly_limit` kernels, with the running one. It removes the others before it builds the new initramfs.
unused_kernels() {
  echo "$changes" | awk '$1 ~ /^kernel/ && $2 != "-" && $3 == "-" { sub(/^[0-9]+:/, "", $2); print $2 }' | sort -u |
    while read -r version; do installed_kernels | grep -F "$version." || :; done
}

# dnf protects only the running kernel. So a retry raises the limit until the last good one stays, and plans again.
keep_good_kernel() {
  good=$(good_kernel)
  [ -n "$good" ] && [ "$good" != "$(uname -r)" ] && unused_kernels | grep -qxF -e "$good" || return 0
  kernel_limit=$(($(installed_kernels | awk -v good="$good" '$0 == good { seen = 1 } seen' | wc -l) + 1))
  resolved=$(pending_changes)
  take_changes "$resolved"
}

# The test of the transaction in `download_updates` checks each file system.
check_space_for_packages() { :; }

download_updates() {
  [ -z "$pending" ] || upgrade -y --setopt=tsflags=test
}

install_updates() {
  [ -z "$broken" ] || remove_replaced_versions
  plan_updates
  [ -n "$broken$pending" ] || return 0
  [ -n "$broken" ] || remember "$BEFORE" "$(rpm -qa)"
  : >"$WARNED"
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
  scripts=$(sed -nE 's/.*%post(trans)?\((.*)\) scriptlet failed.*/\2/p' "$output")
  if vital=$(echo "$scripts" | grep -E "^($VITAL)"); then
    echo "a script of $(say_names "$vital") has failed"
    exit 1
  fi
  [ -z "$scripts" ] || echo "$scripts" >>"$WARNED"
}

installed_versions() {
  rpm -qa --queryformat '%{name} %{evr}\n' | sort -u
}

installed_sources() {
  rpm -qa --queryformat '%{name} %{sourcerpm}\n' | sed 's/-[^- ]*-[^- ]*$//'
}

# An exclusion of dnf also matches a name with its version or architecture.
known_packages() {
  format='%{name}\n%{name}.%{arch}\n%{name}-%{version}\n%{name}-%{version}-%{release}\n'
  rpm -qa --queryformat "$format"
  frozen_dnf -q --setopt='disable_excludes=all,*' repoquery --available --queryformat "$format"
}

offered_versions() {
  frozen_dnf -q repoquery --available --queryformat '%{name} %{evr}\n' "$@"
}

version_in() {
  rpm -qp --nosignature --queryformat '%{name} %{evr}\n' "$1"
}

other_source() {
  echo "$offered" | grep -qxF -e "$1 $2" && echo "$1-$2"
}

downgrade() {
  frozen_dnf -y downgrade "$@"
}

boot_kernel() {
  grubby --set-default "/boot/vmlinuz-$1"
}

boot_newest_kernel() {
  boot_kernel "$(installed_kernels | tail -n 1)"
}
