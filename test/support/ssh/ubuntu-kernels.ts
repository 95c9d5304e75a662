// Small packages with the names and dependencies of Ubuntu's kernels.
import type { ExamplePackage } from '../../../simulation/hosts/packages/package-format.ts'

const needing = (...names: string[]): Record<string, string> => Object.fromEntries(names.map((name) => [name, '0']))

/** As update-initramfs does, this writes the new file beside the old one. */
export function buildInitramfs(abi: number): string {
  const file = `/boot/initrd.img-6.8.0-${abi}-generic`
  return `head -c 3M /dev/zero >${file}.new; mv ${file}.new ${file}`
}

export function ubuntuKernel(abi: number): ExamplePackage[] {
  const [release, version] = [`6.8.0-${abi}-generic`, `6.8.0.${abi}`]
  const [image, modules, extra] = [
    `linux-image-${release}`,
    `linux-modules-${release}`,
    `linux-modules-extra-${release}`,
  ]
  return [
    { name: modules, version },
    {
      name: image,
      version,
      needs: needing(modules),
      files: { [`/boot/vmlinuz-${release}`]: Buffer.alloc(2 ** 20) },
      last: buildInitramfs(abi),
      removed: `rm -f /boot/initrd.img-${release}`,
    },
    { name: extra, version, needs: needing(modules) },
    { name: 'linux-generic', version, needs: needing(image, extra) },
  ]
}

/** These modules fit one kernel and one version of the driver. */
export function nvidiaModules(abi: number, driver: number): ExamplePackage[] {
  const [release, version] = [`6.8.0-${abi}-generic`, `6.8.0.${abi}`]
  const [name, common] = [`linux-modules-nvidia-535-${release}`, 'nvidia-kernel-common-535']
  // `needs` has only lower limits, so this text adds the upper one.
  const exactly = { [common]: `${driver}), ${common} (<= ${driver}` }
  const files = { [`/opt/modules/${release}/nvidia.ko`]: '' }
  return [
    { name: common, version: `${driver}` },
    { name, version, needs: { ...needing(`linux-image-${release}`), ...exactly }, files },
    { name: 'linux-modules-nvidia-535-generic', version, needs: { ...needing(name), ...exactly } },
  ]
}
