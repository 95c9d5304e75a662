import type { ExactSize } from '../../core/program/size-name.ts'
import type { VmConfig } from './schema.ts'

interface Size extends ExactSize {
  readonly sockets: number
  /** With `vcpus`, the other CPUs are spares for hot-plug. */
  readonly spareCpus: number
}

interface RootDisk {
  readonly disk: string
  readonly storage: string | undefined
  readonly sizeGiB: number
}

export function uuidOf({ smbios1 = '' }: VmConfig): string | undefined {
  return /(?:^|,)uuid=([\da-f-]{36})/i.exec(smbios1)?.[1]
}

export function sizeOf({ sockets = '1', cores = '1', vcpus, memory = '512' }: VmConfig): Size {
  const allCpus = Number(sockets) * Number(cores)
  const cpu = Number(vcpus ?? allCpus)
  const memoryMiB = Number(/(?:^|current=)(\d+)/.exec(memory)?.[1])
  return { cpu, spareCpus: allCpus - cpu, sockets: Number(sockets), memoryMiB }
}

/** Returns the minimum memory in MiB, or 0 if the guest always has all its memory. */
export function lowerBalloonOf(config: VmConfig): number {
  const balloon = Number(config.balloon ?? 0)
  return balloon < sizeOf(config).memoryMiB ? balloon : 0
}

/** Returns the first disk in the boot order. */
export function rootDiskOf(config: VmConfig): RootDisk | null {
  const order = /order=([^,]+)/.exec(config.boot ?? '')?.[1]?.split(';') ?? [config.bootdisk ?? '']
  const disk = order.find((key) => /^(scsi|virtio|sata|ide)\d/.test(key) && !config[key]?.includes('media=cdrom')) ?? ''
  const volume = config[disk] ?? ''
  const [, amount, unit = ''] = /,size=([\d.]+)([KMGT]?)/.exec(volume) ?? []
  if (amount === undefined) return null
  const sizeGiB = Number(amount) * 1024 ** (['', 'K', 'M', 'G', 'T'].indexOf(unit) - 3)
  return { disk, storage: /^(?:file=)?([\w.-]+):/.exec(volume)?.[1], sizeGiB }
}
