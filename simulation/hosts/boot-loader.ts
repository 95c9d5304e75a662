import type { SimulatedHost } from './simulated-hosts.ts'

/** If this file exists, the host boots the release in it, as with `GRUB_DEFAULT`. */
export const DEFAULT_KERNEL = '/etc/default-kernel'

const UNAME = `#!/bin/sh
[ "$*" != -r ] || exec cat /run/kernel
exec /usr/bin/uname.real "$@"
`
/** As for rpm, a number is newer than letters: 553.16.el8 follows 553.el8. */
const CHOOSE = `#!/bin/sh
[ ! -e /run/kernel ] || exit 0
{ cat ${DEFAULT_KERNEL} || ls /boot | sed -n 's/^vmlinuz-//p' | sed 's/[.]el/~el/' | sort -V | tail -n 1 | sed 's/~el/.el/'; } >/run/kernel 2>/dev/null
`

/** Writes the entries as 10_linux of GRUB does, and chooses as GRUB does: an entry of the submenu needs both ids. */
const UPDATE_GRUB = `#!/bin/sh
GRUB_DEFAULT=0
for file in /etc/default/grub.d/*.cfg; do [ ! -e "$file" ] || . "$file"; done
mkdir -p /boot/grub
exec >/boot/grub/grub.cfg
rm -f ${DEFAULT_KERNEL}
echo "set default=\\"$GRUB_DEFAULT\\""
echo "submenu 'Advanced options' \\$menuentry_id_option 'gnulinux-advanced-disk' {"
for release in $(ls /boot | sed -n 's/^vmlinuz-//p'); do
  id=gnulinux-$release-advanced-disk
  echo "\tmenuentry 'Linux $release' --class os \\$menuentry_id_option '$id' {\n\t}"
  [ "$GRUB_DEFAULT" != "gnulinux-advanced-disk>$id" ] || echo "$release" >${DEFAULT_KERNEL}
done
echo '}'
`
const GRUBBY = `#!/bin/sh
[ "$1" = --set-default ] && [ -e "$2" ] && echo "\${2#/boot/vmlinuz-}" >${DEFAULT_KERNEL}
`

/** Adds the programs that set the default kernel: that of Debian and Ubuntu, and that of RHEL and Fedora. */
export async function pretendBootTools(host: SimulatedHost): Promise<void> {
  await host.write('/usr/sbin/update-grub', UPDATE_GRUB, 0o755)
  await host.write('/usr/sbin/grubby', GRUBBY, 0o755)
  await host.run('rm -rf /etc/default/grub.d; update-grub')
}

/** A host runs the kernel of this machine. After this call, `uname -r` names the kernel that GRUB would have started. */
export async function pretendBootLoader(host: SimulatedHost): Promise<void> {
  await host.run('cp /usr/bin/uname /usr/bin/uname.real')
  await host.write('/usr/bin/uname', UNAME, 0o755)
  await host.write('/usr/sbin/choose-kernel', CHOOSE, 0o755)
  await host.write('/etc/systemd/system/ssh.service.d/kernel.conf', '[Service]\nExecStartPre=/usr/sbin/choose-kernel\n')
  await host.run('/usr/sbin/choose-kernel')
}
