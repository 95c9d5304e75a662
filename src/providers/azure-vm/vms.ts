import { inParallel } from '../../ports/in-parallel.ts'
import type { Freshness } from '../../ports/machines.ts'
import type { AzureClient } from '../azure/client.ts'
import { partsOf } from '../azure/ids.ts'
import { powerOf } from '../azure/state.ts'
import { hasTag } from '../azure/tags.ts'
import { listInstanceViews } from './power-states.ts'
import { type AzureDisk, type AzureVm, diskAnswer, vmAnswer } from './schema.ts'
import type { SeenVms } from './seen-vms.ts'

/** A list leaves room for the reads of other steps. */
const READS_AT_ONCE = 16

/** A VM with its OS disk. `disk` is null if the VM has no managed disk. */
export interface VmAndDisk {
  readonly vm: AzureVm
  readonly disk: AzureDisk | null
}

/** Lists the VMs with this tag. Azure lists them without their power states, so these can need more requests. */
export async function listVms(
  client: AzureClient,
  tag: string | undefined,
  seen: SeenVms,
  freshness: Freshness,
  signal: AbortSignal,
): Promise<VmAndDisk[]> {
  const { resourceGroup } = client
  const [vms, disks] = await Promise.all([
    client.list(`list the VMs of ${resourceGroup}`, vmAnswer, signal, ({ virtualMachines }) =>
      virtualMachines.list(resourceGroup),
    ),
    client.list(`list the disks of ${resourceGroup}`, diskAnswer, signal, ({ disks }) =>
      disks.listByResourceGroup(resourceGroup),
    ),
  ])
  const known = new Map(disks.map((disk) => [disk.id.toLowerCase(), disk]))
  const ours = await inParallel(
    vms.filter(({ tags }) => hasTag(tags, tag)),
    READS_AT_ONCE,
    async (vm) => {
      const disk = await osDiskOf(client, vm, known, signal)
      const last = freshness === 'recent' ? seen.lastRead(vm.name) : undefined
      const isJustRead = last !== undefined && !client.pace.resources.isWorthReading(vm.id, last.at)
      return { vm, disk, view: isJustRead ? last.vm.instanceView : seen.viewIfStillRunning(vm, disk) }
    },
  )
  const unknown = ours.filter(({ view }) => !view).map(({ vm }) => vm)
  const views = await listInstanceViews(client, unknown, signal)
  const found = await inParallel(ours, READS_AT_ONCE, async ({ vm: listed, disk, view }): Promise<VmAndDisk[]> => {
    if (view) return [{ vm: { ...listed, instanceView: view }, disk }]
    const fromList = { ...listed, instanceView: views.get(listed.id.toLowerCase()) }
    const vm = powerOf(fromList) === 'unknown' ? await findOnlyVm(client, listed.name, signal) : fromList
    if (vm === null) return []
    seen.note(vm)
    return [{ vm, disk }]
  })
  return found.flat()
}

export async function findVm(client: AzureClient, name: string, signal: AbortSignal): Promise<VmAndDisk | null> {
  const vm = await findOnlyVm(client, name, signal)
  return vm === null ? null : { vm, disk: await osDiskOf(client, vm, new Map(), signal) }
}

/** Reads a VM together with its instance view, which contains the power state. */
export function findOnlyVm(client: AzureClient, name: string, signal: AbortSignal): Promise<AzureVm | null> {
  return client.find(`read VM ${name}`, vmAnswer, signal, ({ virtualMachines }) =>
    virtualMachines.get(client.resourceGroup, name, { expand: 'instanceView' }),
  )
}

function findDisk(client: AzureClient, id: string, signal: AbortSignal): Promise<AzureDisk | null> {
  const { group, name } = partsOf(id)
  return client.find(`read disk ${name}`, diskAnswer, signal, ({ disks }) => disks.get(group, name))
}

/** Returns the storage types of all disks of a VM. Azure omits them for a stopped VM, so noderoll reads each disk. */
export async function diskTypesOf(client: AzureClient, vm: AzureVm, signal: AbortSignal): Promise<string[]> {
  const { osDisk, dataDisks } = vm.storageProfile
  const types = [osDisk, ...(dataDisks ?? [])].map(async ({ managedDisk }) => {
    if (managedDisk?.storageAccountType) return managedDisk.storageAccountType
    return managedDisk?.id ? ((await findDisk(client, managedDisk.id, signal))?.sku?.name ?? null) : null
  })
  return (await Promise.all(types)).filter((type) => type !== null)
}

async function osDiskOf(
  client: AzureClient,
  vm: AzureVm,
  known: ReadonlyMap<string, AzureDisk>,
  signal: AbortSignal,
): Promise<AzureDisk | null> {
  const id = vm.storageProfile.osDisk.managedDisk?.id
  return id ? (known.get(id.toLowerCase()) ?? findDisk(client, id, signal)) : null
}
