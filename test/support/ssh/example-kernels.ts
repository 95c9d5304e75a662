import { pretendBootLoader } from '../../../simulation/hosts/boot-loader.ts'
import type { ExamplePackage } from '../../../simulation/hosts/packages/package-format.ts'
import type { SimulatedHost } from '../../../simulation/hosts/simulated-hosts.ts'
import type { PackageManager } from './start-repository.ts'

export function releaseOf(manager: PackageManager, kernel: number): string {
  return manager === 'apt' ? `6.1.0-${kernel}-amd64` : `6.1.${kernel}-1.noarch`
}

/** The packages of a kernel. Its image has 1 MiB, and a script builds an initramfs of 3 MiB. */
export function aKernel(manager: PackageManager, kernel: number): ExamplePackage[] {
  const release = releaseOf(manager, kernel)
  const initramfs = manager === 'apt' ? `/boot/initrd.img-${release}` : `/boot/initramfs-${release}.img`
  const image = {
    version: `6.1.${kernel}`,
    files: { [`/boot/vmlinuz-${release}`]: Buffer.alloc(2 ** 20) },
    last: `head -c 3M /dev/zero >${initramfs}`,
    removed: `rm -f ${initramfs}`,
  }
  if (manager === 'dnf') return [{ name: 'kernel', ...image }]
  const name = `linux-image-${release}`
  return [
    { name, ...image },
    { name: 'linux-image-amd64', version: image.version, needs: { [name]: image.version } },
  ]
}

/** Gives a host a /boot with room for some kernels, and lets it run the newest kernel of its repository. */
export async function installKernel(host: SimulatedHost, manager: PackageManager, room: number): Promise<void> {
  await host.addBootPartition(room * 4)
  await host.run('rm -rf /etc/kernel/postinst.d /usr/sbin/needrestart')
  await host.run(
    manager === 'apt'
      ? 'apt-get -q update && apt-get -q -y install linux-image-amd64'
      : 'SOURCE_DATE_EPOCH=1000000000 dnf -q -y --refresh install kernel',
  )
  await pretendBootLoader(host)
}

export async function kernelsOn(host: SimulatedHost): Promise<number[]> {
  const images = (await host.run('ls -v /boot')).matchAll(/vmlinuz-6\.1\.(?:0-)?(\d+)/g)
  return [...images].map(([, kernel]) => Number(kernel))
}
