#!/bin/bash
# Runs hosts with a real systemd and a real SSH server in Linux namespaces. Needs root.
#
# Each host has its own processes, network, mounts and control groups. Its files are a copy-on-write view of the files of
# SYSTEM. The folder FOLDER contains all changes, PACKAGES more programs, and BRIDGE is the network of the hosts.
# If KUBELETS is not empty, the hosts also get what a kubelet and its containers need.
#
# A host cannot change the kernel settings, modules or clock of this machine, and has no default route.
set -euo pipefail
source "$(dirname "$0")/cgroups.sh"

# host.sh network ADDRESS: creates the network and the folder for the hosts. ADDRESS belongs to this machine.
network() {
  # Without its own MAC address, the bridge would change it when a host boots.
  ip link add "$BRIDGE" address "$(mac-address "$1")" type bridge
  ip addr add "$1/24" dev "$BRIDGE"
  ip link set "$BRIDGE" up
  # An overlay over the root folder needs another file system for its changes.
  mount -t tmpfs -o size=8g tmpfs "$FOLDER"
  own-cgroups unified ${KUBELETS:+$(v1-hierarchies)} >"$FOLDER/cgroups"
  # Copy the programs, because the layers of an overlay must not contain each other.
  mkdir "$FOLDER/packages"
  [ -z "$PACKAGES" ] || cp -a "$PACKAGES/." "$FOLDER/packages"
  mkdir -p "$FOLDER/packages/etc/systemd/system"
  # These units need hardware or other services that the host does not have.
  local unit
  for unit in getty.target console-getty.service systemd-{udevd,udev-trigger,logind,networkd,resolved,timesyncd}.service \
    systemd-{user-sessions,tmpfiles-setup-dev,tmpfiles-setup,remount-fs,modules-load,sysctl,random-seed}.service \
    systemd-{journal-flush,update-utmp,binfmt}.service systemd-ask-password-{console,wall}.path systemd-tmpfiles-clean.timer \
    dbus.{service,socket} dev-{hugepages,mqueue}.mount sys-{kernel-debug,kernel-tracing,fs-fuse-connections}.mount \
    proc-sys-fs-binfmt_misc.automount apt-daily{,-upgrade}.timer e2scrub_all.timer fstrim.timer dpkg-db-backup.timer \
    man-db.timer remote-fs.target; do
    ln -sf /dev/null "$FOLDER/packages/etc/systemd/system/$unit"
  done
  ssh-keygen -q -t ed25519 -N '' -f "$FOLDER/key" -C noderoll
}

mac-address() {
  printf '02:00:%02x:%02x:%02x:%02x' ${1//./ }
}

# host.sh create NAME ADDRESS: creates the files of a host. Does not start the host.
create() {
  local name=$1 address=$2 at=$FOLDER/$1
  local root=$at/root
  mkdir -p "$at"/{changes,work,root}
  mount -t overlay overlay -o "lowerdir=$FOLDER/packages:$SYSTEM,upperdir=$at/changes,workdir=$at/work" "$root"
  rm -rf "$root"/etc/systemd/system/*.wants "$root"/var/lib/noderoll "${root:?}"/boot/*
  mkdir -p "$root/etc/systemd/system/multi-user.target.wants" "$root/root/.ssh"
  ln -sf /lib/systemd/system/multi-user.target "$root/etc/systemd/system/default.target"
  ln -sf /lib/systemd/system/ssh.service "$root/etc/systemd/system/multi-user.target.wants/ssh.service"
  grep -q ^sshd: "$root/etc/passwd" || echo 'sshd:x:150:65534::/run/sshd:/usr/sbin/nologin' >>"$root/etc/passwd"
  : >"$root/etc/fstab"
  : >"$root/root/.bashrc"
  echo "$name" >"$root/etc/hostname"
  tr -d - </proc/sys/kernel/random/uuid >"$root/etc/machine-id"
  keys "$name" "$address"
  install -m 600 "$FOLDER/key.pub" "$root/root/.ssh/authorized_keys"
  cat >"$root/etc/ssh/sshd_config" <<CONFIG
HostKey /etc/ssh/ssh_host_ed25519_key
PermitRootLogin prohibit-password
PasswordAuthentication no
UsePAM no
MaxStartups 100
CONFIG
  echo "$address" >"$at/address"
  echo "$BRIDGE${address##*.}" >"$at/id"
  cat /proc/meminfo >"$at/meminfo"
}

# host.sh boot-partition NAME MIB: gives a host that is off a /boot of this size.
boot-partition() {
  mount -t tmpfs -o "size=$2m,mode=755" tmpfs "$FOLDER/$1/root/boot"
}

# host.sh keys NAME ADDRESS: creates a new host key, and prints the line for known_hosts.
keys() {
  local folder=$FOLDER/$1/root/etc/ssh
  rm -f "$folder"/ssh_host_*
  ssh-keygen -q -t ed25519 -N '' -f "$folder/ssh_host_ed25519_key" -C "$1"
  echo "$2 $(cut -d' ' -f1,2 "$folder/ssh_host_ed25519_key.pub")"
}

# host.sh boot NAME: starts the host, and stays its parent process. If this process or its parent dies, the host loses
# its power. Each boot has a new network namespace and new control groups, so no firewall rule or limit survives it.
boot() {
  local at=$FOLDER/$1 id address
  id=$(<"$at/id") address=$(<"$at/address")
  forget-boot "$id"
  ip netns add "$id"
  ip link add "$id" type veth peer name eth0 address "$(mac-address "$address")" netns "$id"
  ip link set "$id" master "$BRIDGE" up
  ip -n "$id" addr add "$address/24" dev eth0
  ip -n "$id" link set eth0 up
  ip -n "$id" link set lo up
  # The group of this process becomes the top of the host's cgroup namespace.
  enter-cgroups "$id" $(<"$FOLDER/cgroups")
  exec setpriv --pdeathsig KILL ip netns exec "$id" \
    unshare --mount --pid --fork --uts --ipc --cgroup --kill-child "$0" start-systemd "$1" "$at"
}

# forget-boot ID: removes the network and the control groups of a host that is off.
forget-boot() {
  [ -e "/run/netns/$1" ] || return 0
  ip link del "$1"
  ip netns del "$1"
  remove-cgroups "$1" $(<"$FOLDER/cgroups")
}

# Runs in the namespaces of the new host.
start-systemd() {
  local name=$1 at=$2 root=$2/root device
  hostname "$name"
  mount --make-rprivate /
  mount -t proc proc "$root/proc"
  mount -t sysfs -o ro sysfs "$root/sys"
  mount -t tmpfs -o mode=755,size=16m tmpfs "$root/dev"
  for device in null zero full random urandom tty; do
    touch "$root/dev/$device"
    mount --bind "/dev/$device" "$root/dev/$device"
  done
  mkdir "$root"/dev/{pts,shm}
  mount -t devpts -o newinstance,ptmxmode=0666,mode=620,gid=5 devpts "$root/dev/pts"
  ln -s pts/ptmx "$root/dev/ptmx"
  ln -s /proc/self/fd "$root/dev/fd"
  mount -t tmpfs tmpfs "$root/dev/shm"
  mount -t tmpfs -o mode=755,size=64m tmpfs "$root/run"
  mount -t tmpfs -o mode=1777 tmpfs "$root/tmp"
  mount -t tmpfs -o mode=755,size=1m tmpfs "$root/sys/fs/cgroup" 2>/dev/null || :
  cd "$root"
  protect-kernel-settings
  # Each boot has another boot id, as on a real machine.
  pretend sys/kernel/random/boot_id "$(</proc/sys/kernel/random/uuid)"
  if [ -n "$KUBELETS" ]; then prepare-for-kubelet "$at"; else mount -t cgroup2 cgroup2 sys/fs/cgroup; fi
  mkdir -p .old
  pivot_root . .old
  cd /
  umount -l /.old
  # The kubelet mounts volumes into running containers. This machine's mounts are no longer visible here.
  mount --make-rshared /
  exec env -i container=noderoll PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
    setpriv --bounding-set -sys_boot,-sys_module,-sys_time,-sys_rawio,-syslog,-audit_control,-audit_read \
    /lib/systemd/systemd --system --log-target=journal --show-status=no
}

# Only the settings in /proc/sys/net belong to the host. All others belong to this machine.
protect-kernel-settings() {
  mount --bind proc/sys/net proc/sys/net
  mount --rbind proc/sys proc/sys
  mount -o remount,bind,ro proc/sys
  [ ! -e proc/sysrq-trigger ] || mount --bind -o ro proc/sysrq-trigger proc/sysrq-trigger
  [ ! -w proc/sys/kernel/panic ]
}

# pretend FILE TEXT: the host reads this text from /proc/FILE.
pretend() {
  mkdir -p "run/proc/$(dirname "$1")"
  echo "$2" >"run/proc/$1"
  mount --bind -o ro "run/proc/$1" "proc/$1"
}

prepare-for-kubelet() {
  local at=$1 name setting
  # The layers of containers are overlays, which cannot store their changes on another overlay.
  for name in containerd kubelet; do
    mkdir -p "$at/$name" "var/lib/$name"
    mount --bind "$at/$name" "var/lib/$name"
  done
  # All hosts have this folder, as if they mounted it from an NFS server.
  mkdir -p "$FOLDER/shared" srv/shared
  mount --bind "$FOLDER/shared" srv/shared
  ln -s null dev/kmsg
  mount --bind -o ro "$at/meminfo" proc/meminfo
  # The kubelet demands these values (setupKernelTunables in pkg/kubelet/cm/container_manager_linux.go).
  for setting in vm/{overcommit_memory=1,panic_on_oom=0} kernel/{panic=10,panic_on_oops=1} \
    kernel/keys/{root_maxkeys=1000000,root_maxbytes=25000000}; do
    pretend "sys/${setting%=*}" "${setting#*=}"
  done
  # Hide the controllers that this machine has not mounted. Otherwise, systemd would try to mount them.
  pretend cgroups "$(grep -vP '^\w+\t0\t' /proc/cgroups)"
  mount --mkdir -t cgroup2 cgroup2 sys/fs/cgroup/unified
  for name in $(v1-hierarchies); do
    mount --mkdir -t cgroup -o "${name/#name=/none,name=}" cgroup "sys/fs/cgroup/${name#name=}"
  done
}

# host.sh clean: deletes all hosts of the folder. They must be off.
clean() {
  local at
  for at in "$FOLDER"/*/; do
    [ -f "$at/id" ] || continue
    forget-boot "$(<"$at/id")" || :
    umount -l "$at/root" || :
  done
  ip link del "$BRIDGE" || :
  umount -l "$FOLDER" || :
}

"$@"
