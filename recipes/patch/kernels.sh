# shellcheck shell=sh disable=SC2154
# The kernels of the host, and the space for the updates.

PINNED_KERNEL=/etc/noderoll/pinned-kernel

pinned_kernel() {
  [ ! -f $PINNED_KERNEL ] || tr -d '\r' <$PINNED_KERNEL | awk '/^[ \t]*[^# \t]/ { print $1; exit }'
}

# Prints the releases in /boot, the oldest first.
installed_kernels() {
  for image in /boot/vmlinu[xz]-[1-9]*; do [ ! -f "$image" ] || echo "${image#*-}"; done | sed '/[.]dpkg-/d' | sort_versions -V
}

check_pinned_kernel() {
  pinned=$(pinned_kernel)
  [ -n "$pinned" ] || return 0
  { uname -r && installed_kernels; } | grep -qxF -e "$pinned" ||
    refuse "$PINNED_KERNEL names no installed kernel; write the output of 'uname -r' into that file, or delete it"
  echo 'noderoll-kernel: kept'
  warn "pinned kernel: this host stays on $pinned, and gets no kernel updates; to end that, delete $PINNED_KERNEL"
}

# report_kernel LEFT_OUT: a host that holds its kernel is no canary for the next one, like a pinned host.
report_kernel() {
  if [ -n "$(new_kernels)" ]; then
    echo 'noderoll-kernel: new'
  elif matching 'linux-image-* kernel kernel*-core kernel-uek kernel-ml kernel-lt' "$1" >/dev/null; then
    echo 'noderoll-kernel: kept'
  fi
}

may_lose_modules() {
  [ -z "$(pinned_kernel)" ] && { [ -n "$(new_kernels)" ] || next_boot_loses_modules; }
}

# Sets `added_modules`, and plans again with them. After a hold or a conflict, `check_modules` refuses instead.
add_lost_modules() {
  may_lose_modules || return 0
  added_modules=$(lost_modules | xargs)
  if [ -n "$added_modules" ] && with_modules=$(pending_changes); then
    take_changes "$with_modules"
  else
    added_modules=
  fi
}

# Ubuntu's modules for NVIDIA can need a driver that conflicts with the old modules. apt then upgrades only the kernel.
# A package with a release in its name belongs to an old kernel.
check_modules() {
  may_lose_modules || return 0
  modules=$(without "$pending" "$(newer_packages)" | grep -E '^(linux|kernel.*)-modules' | grep -vE -e '-[0-9]+[.][0-9]+[.]' | sort -u | xargs)
  [ -n "$modules" ] || modules=$(lost_modules | xargs)
  [ -z "$modules" ] ||
    refuse "the new kernel would start without its modules, because they are held or in conflict. Drain the node, end any hold, and run '$UPGRADE_COMMAND $modules' on the host. To keep the running kernel, make sure that the boot loader starts it, and run 'mkdir -p ${PINNED_KERNEL%/*} && uname -r >$PINNED_KERNEL'"
}

# Without its headers, DKMS skips a kernel, and the installation still succeeds.
check_headers() {
  [ -z "$(new_kernels)" ] || ! installed_versions | grep -q '^dkms ' || matching "$HEADERS" "$pending" >/dev/null ||
    warn "no kernel headers: the new kernel comes without them, so DKMS builds no modules for it; $GET_HEADERS"
}

# Changes with each new kernel or initramfs, which also contains the microcode.
boot_files() {
  stat -c '%n %i %s %Y' /boot/vmlinu* /boot/init* 2>/dev/null || :
}

# Reads releases, and prints the size of each in /boot.
kernels_kib() {
  while read -r release; do
    [ -z "$release" ] || du -ck /boot/*-"$release" /boot/*-"$release".* /boot/*-"$release"kdump.img 2>/dev/null |
      awk 'END { print $1 }'
  done
}

free_kib() {
  stat -f -c '%f %S' "$1" | awk '{ printf "%.0f\n", $1 * $2 / 1024 }'
}

total() {
  awk '{ sum += $1 } END { printf "%.0f\n", sum }'
}

# must_fit FOLDER NEEDED_KIB FREE_KIB REMEDY
must_fit() {
  [ "$2" -le "$3" ] || refuse "the updates need $((($2 + 1023) / 1024)) MiB in $1, but only $(($3 / 1024)) MiB will be free; $4"
}

# No package knows the size of its initramfs. So a new kernel counts as 5 % larger than the newest installed one.
check_space() {
  [ -n "$pending" ] || return 0
  unused=$(unused_kernels)
  check_space_for_packages
  size=$(installed_kernels | tail -n 1 | kernels_kib)
  [ -n "$size" ] || return 0
  free=$({ free_kib /boot && echo "$unused" | kernels_kib; } | total)
  needed=$(($(new_kernels | wc -l) * size))
  [ $needed = 0 ] || needed=$((needed + $(spare_initramfs_kib "$(installed_kernels | tail -n 1)")))
  must_fit /boot $((needed * 105 / 100)) "$free" "$MAKE_ROOM, or enlarge /boot"
  [ "$free" -ge "$size" ] || warn "/boot is almost full, so an update that builds the initramfs again can fail; $MAKE_ROOM"
}
