import { randomBytes } from 'node:crypto'
import type { ArmSettings } from '../arm-settings.ts'
import { type ArmDisk, type ArmState, type ArmVm, keyOf, keyOfVm } from '../arm-state.ts'
import { newVm } from '../new-vm.ts'
import { imageVersionOf, isFlexible, osDiskOf, profileOf } from './scale-set-model.ts'
import type { ArmInstance, ArmScaleSet } from './scale-set-state.ts'

export type InstanceVm = ArmVm & { readonly instance: ArmInstance }

export function instancesOf(state: ArmState, { resourceGroup, name }: ArmScaleSet): InstanceVm[] {
  const key = keyOf(resourceGroup, name)
  return Object.values(state.vms).filter((vm): vm is InstanceVm => {
    return vm.instance !== null && keyOf(vm.resourceGroup, vm.instance.scaleSet) === key
  })
}

/** Returns the instances that count towards the capacity. */
export function membersOf(state: ArmState, set: ArmScaleSet): InstanceVm[] {
  return instancesOf(state, set).filter(({ instance }) => instance.role === 'member')
}

/** Builds an instance with the latest model of its scale set. The instance is off. */
export function newInstance(
  { location }: ArmSettings,
  set: ArmScaleSet,
  zone: string | null,
  role: ArmInstance['role'],
): { vm: InstanceVm; disks: ArmDisk[] } {
  const id = set.nextInstance
  set.nextInstance += 1
  const profile = profileOf(set)
  const { diskSizeGB, managedDisk, diffDiskSettings } = osDiskOf(profile) as {
    diskSizeGB?: number
    managedDisk?: { storageAccountType?: string }
    diffDiskSettings?: object
  }
  const { osProfile, storageProfile } = profile as {
    osProfile?: { computerNamePrefix?: string }
    storageProfile?: { imageReference?: object }
  }
  const zoneLabels = {
    'topology.kubernetes.io/region': location,
    'topology.kubernetes.io/zone': zone === null ? '0' : `${location}-${zone}`,
  }
  const { vm, disks } = newVm({
    ...{ name: `${set.name}_${id}`, resourceGroup: set.resourceGroup, size: set.size, tags: set.tags },
    // Source: Microsoft, "Orchestration modes". A Flexible scale set creates ordinary VMs with random names.
    ...(isFlexible(set) ? { name: `${set.name}_${randomBytes(4).toString('hex')}`, flexibleScaleSet: set.name } : {}),
    computerName: computerNameOf(osProfile?.computerNamePrefix ?? set.name, id),
    osDiskGiB: diskSizeGB ?? 30,
    osDiskSku: managedDisk?.storageAccountType ?? 'Standard_LRS',
    ephemeral: diffDiskSettings !== undefined,
    ...(zone === null ? {} : { zone }),
    power: 'deallocated',
    node: { ...set.node, labels: { ...zoneLabels, ...set.node.labels } },
  })
  const instance: ArmInstance = {
    ...{ scaleSet: set.name, id, role, profile },
    modelVersion: set.modelVersion,
    imageVersion: imageVersionOf(storageProfile?.imageReference),
    protection: null,
  }
  const member = { ...vm, instance }
  for (const disk of disks) disk.vm = keyOfVm(member)
  return { vm: member, disks }
}

/** Builds the computer name of an instance, for example `workers00000B` for instance 11. */
function computerNameOf(prefix: string, id: number): string {
  return prefix + id.toString(36).toUpperCase().padStart(6, '0')
}
