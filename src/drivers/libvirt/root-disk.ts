import type { Element } from '@xmldom/xmldom'
import { all, has, parseAll, textAt } from '../xml.ts'
import type { Domain } from './domains.ts'

/** The first writable disk in the boot order. */
function rootDiskOf(xml: Element): Element | undefined {
  const place = (disk: Element): number => Number(textAt(disk, 'boot', 'order') ?? Number.MAX_SAFE_INTEGER)
  const disks = all(xml, 'devices/disk').filter((one) => one.getAttribute('device') === 'disk' && !has(one, 'readonly'))
  return disks.sort((a, b) => place(a) - place(b))[0]
}

/** Returns the arguments by which virsh finds the volume of the root disk. */
export function rootVolumeOf(xml: Element): string[] {
  const source = (attribute: string): string | null => textAt(rootDiskOf(xml), 'source', attribute)
  const pool = source('pool')
  return [
    '--vol',
    source('volume') ?? source('file') ?? source('dev') ?? '',
    ...(pool === null ? [] : ['--pool', pool]),
  ]
}

export async function readRootDiskGiB({ hypervisor, uuid, xml, stats }: Domain): Promise<number | null> {
  const device = textAt(rootDiskOf(xml), 'target', 'dev')
  if (device === null) return null
  const key = Object.keys(stats).find((one) => one.endsWith('.name') && stats[one] === device) ?? ''
  const ask = async (...args: string[]): Promise<string | undefined> =>
    (await hypervisor.virshIfPossible(args))?.match(/^Capacity: +(\d+)/m)?.[1]
  // The statistics lack the size while the domain is busy, and for a pool's volume of a stopped domain.
  const bytes =
    stats[key.replace(/name$/, 'capacity')] ??
    (await ask('vol-info', '--bytes', ...rootVolumeOf(xml))) ??
    (await ask('domblkinfo', uuid, device))
  return bytes === undefined ? null : Math.floor(Number(bytes) / 2 ** 30)
}

/** libvirt grows the disk of a stopped domain only through its storage pool. */
export async function diskRefusals({ hypervisor, uuid, xml }: Domain, definition: Element): Promise<string[]> {
  const disk = rootDiskOf(definition)
  const byHand = 'grow the disk yourself, or remove rootDiskGiB'
  if (rootVolumeOf(xml).join() !== rootVolumeOf(definition).join())
    return ['gets another root disk at its next start; reboot it with noderoll first, or remove rootDiskGiB']
  const [volume] = parseAll((await hypervisor.virshIfPossible(['vol-dumpxml', ...rootVolumeOf(definition)])) ?? '')
  if (volume?.getAttribute('type') !== 'file')
    return [
      `has a root disk that is not a file in a storage pool; if the file is new, run virsh pool-refresh. Otherwise, ${byHand}`,
    ]
  const format = textAt(volume, 'target/format', 'type') ?? ''
  const isPlain = ['raw', 'qcow2'].includes(format) && format === textAt(disk, 'driver', 'type')
  if (!isPlain || has(disk, 'shareable') || has(volume, 'target/encryption'))
    return [`has a root disk that is shared, encrypted, or neither raw nor qcow2; ${byHand}`]
  const isOld = format === 'qcow2' && textAt(volume, 'target/compat') !== '1.1'
  if (isOld && (await hypervisor.virsh(['snapshot-list', uuid, '--internal', '--name'])) !== '')
    return ['has snapshots in a disk of qcow2 version 2, which cannot grow; delete them, or remove rootDiskGiB']
  return []
}
