#!/bin/bash
# hypervisor.sh FOLDER TOOLS: runs a libvirt daemon with its own files and processes. All its VMs end with this script.
set -euo pipefail
# The VMs of a cluster need the network of its test, which has no route out either.
own=(--mount --pid --uts --ipc)
[ -n "${NODEROLL_ISOLATED:-}" ] || own+=(--net)
[ $$ = 1 ] || exec unshare "${own[@]}" --fork --kill-child "$0" "$@"
cd "$1"
read -r outer _ </proc/self/stat
mkdir -p etc var/{lib,log,cache} dev disks
ln -s /run var/run
mount -t proc proc /proc
mount -t sysfs -o ro sysfs /sys
mount -t overlay overlay -o "lowerdir=/usr:$2/usr" /usr
mount -t tmpfs tmpfs etc && mkdir etc/{upper,work}
mount -t overlay overlay -o "lowerdir=/etc,upperdir=$1/etc/upper,workdir=$1/etc/work" /etc
mount --bind var /var
mount -t tmpfs -o mode=755 tmpfs /run
# This /dev has no kvm, which libvirt would otherwise probe.
mount -t tmpfs tmpfs dev && mkdir dev/{net,pts,shm}
for name in null zero random urandom tty net/tun; do touch dev/$name && mount --bind /dev/$name dev/$name; done
cp -P /dev/{fd,stdin,stdout,stderr} dev/
mount --rbind dev /dev
hostname localhost

printf '%s\n' libvirt-qemu:x:64055:64055::/:/bin/false sshd:x:64056:64055::/:/bin/false 'ops:*:0:0::/run:/bin/sh' >>/etc/passwd
echo libvirt-qemu:x:64055: >>/etc/group
mkdir -p /etc/libvirt /run/{drivers,sshd}
# Hide the domains that this computer may have.
mount -t tmpfs tmpfs /etc/libvirt
printf '%s\n' 'user="root"' 'group="root"' 'security_driver="none"' 'cgroup_controllers=[]' 'namespaces=[]' \
  'stdio_handler="file"' 'remember_owner=0' 'dynamic_ownership=0' >/etc/libvirt/qemu.conf
printf '%s\n' 'auth_unix_rw="none"' 'auth_unix_ro="none"' 'unix_sock_rw_perms="0700"' >/etc/libvirt/libvirtd.conf
ln -s /usr/lib/x86_64-linux-gnu/libvirt/connection-driver/libvirt_driver_{qemu,storage,secret}.so /run/drivers/
# A VM with 8 GiB cannot start, as on a full hypervisor.
ulimit -v $((8 << 20))
LIBVIRT_DRIVER_DIR=/run/drivers libvirtd &
echo "$outer" >pid
wait
