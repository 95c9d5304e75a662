import type { Machine } from '../../core/model/machine.ts'
import type { MachineChange } from '../../ports/machines.ts'
import { partsOf } from '../azure/ids.ts'
import { managerOf, sayBelongsToAks } from '../azure/other-managers.ts'
import { osDiskRefusals, sizeRefusals } from '../azure/size-refusals.ts'
import { regionRefusals, type Size } from '../azure/sizes.ts'
import type { AvailabilitySet, Groups } from './groups.ts'
import { isEphemeral } from './machine.ts'
import type { AzureVm, PlacementGroup } from './schema.ts'

/** The planned settings of one VM, and the data that noderoll needs to check whether the VM can get these settings. */
export interface Question extends MachineChange {
  readonly vm: AzureVm
  readonly sizes: ReadonlyMap<string, Size>
  /** Storage types of the VM's OS disk and data disks. */
  readonly diskTypes: readonly string[]
  readonly groups: Groups
  readonly allowTempDiskChange: boolean
}

/** Returns the reasons why a VM cannot get the planned settings, one sentence each. */
export async function refusalsOf(question: Question, signal: AbortSignal): Promise<string[]> {
  const { machine, wants, strategy } = question
  const manager = managerOf(question.vm)
  if (manager === 'AKS') return [sayBelongsToAks('the VM')]
  if (manager === 'Cluster API')
    return [
      'the VM belongs to Cluster API, which can delete a machine whose node is down; roll the pool with Cluster API',
    ]
  if (strategy === 'powerCycle' && isEphemeral(question.vm))
    return ['a VM with an ephemeral OS disk cannot be deallocated; reboot it with the provider ssh']
  return [
    ...(await offeringRefusals(question, signal)),
    ...diskRefusals(machine, wants.rootDiskGiB),
    ...(await groupRefusals(question, signal)),
  ]
}

async function offeringRefusals(question: Question, signal: AbortSignal): Promise<string[]> {
  const { machine, vm, sizes, groups } = question
  const { offering, affinityGroups } = question.wants
  if (offering === null || offering === machine.offering) return []
  const size = sizes.get(offering.toLowerCase())
  if (size?.name !== offering) return regionRefusals(offering, sizes, vm.location)
  const has = sizes.get(machine.offering.toLowerCase())
  const set = vm.availabilitySet?.id ? await groups.availabilitySet(vm.availabilitySet.id, signal) : null
  const group = affinityGroups?.[0] ?? vm.proximityPlacementGroup?.id
  const placement = group ? await groups.placementGroup(group, signal) : null
  return [...resizeRefusals(question, has, size), ...groupSizeRefusals(size.name, set, placement)]
}

function diskRefusals({ name, rootDiskGiB: has, rootDiskFixed }: Machine, wants: number | null): string[] {
  if (wants === null || has === null || wants === has) return []
  if (rootDiskFixed !== null) return [`the root disk of ${name} cannot change size: ${rootDiskFixed}`]
  return wants < has
    ? [`the root disk of ${name} has ${has} GiB and cannot shrink to ${wants} GiB`]
    : osDiskRefusals(wants)
}

/** Returns why a VM cannot change its size. `has` is undefined if Azure no longer lists the current size. */
function* resizeRefusals(question: Question, has: Size | undefined, wants: Size): Generator<string> {
  const { vm, sizes, diskTypes, allowTempDiskChange } = question
  yield* regionRefusals(wants.name, sizes, vm.location)
  if (isEphemeral(vm))
    yield 'a VM with an ephemeral OS disk cannot be deallocated or resized; move its data and replace the VM'
  const needs = {
    location: vm.location,
    zones: vm.zones ?? [],
    architecture: has?.architecture,
    generation: vm.instanceView?.hyperVGeneration,
    controller: vm.storageProfile.diskControllerType ?? 'SCSI',
    osType: vm.storageProfile.osDisk.osType,
    tempDiskAs: allowTempDiskChange ? undefined : has,
    diskTypes,
    dataDisks: vm.storageProfile.dataDisks?.length ?? 0,
    interfaces: vm.networkProfile?.networkInterfaces?.length ?? 0,
  }
  yield* sizeRefusals(needs, wants)
}

/** Returns the reasons why the availability set or proximity placement group of a VM does not allow this size. */
function* groupSizeRefusals(
  size: string,
  set: AvailabilitySet | null,
  placement: PlacementGroup | null,
): Generator<string> {
  // An availability set with only one VM accepts all sizes.
  if (set !== null && (set.virtualMachines?.length ?? 0) > 1 && !set.sizes.includes(size.toLowerCase()))
    yield `availability set ${set.name} does not support ${size} while its other VMs run; choose a size that the set supports, or deallocate all VMs of the set first, which erases their temporary disks`
  const sizes = placement?.intent?.vmSizes ?? []
  if (sizes.length > 0 && !sizes.some((one) => one.toLowerCase() === size.toLowerCase()))
    yield `proximity placement group ${placement?.name} allows only ${sizes.join(', ')}, not ${size}; choose one of the allowed sizes, or add ${size} to intent.vmSizes of the group`
}

/** Returns the reasons why a VM cannot join the planned proximity placement groups. */
async function groupRefusals({ machine, vm, wants, groups }: Question, signal: AbortSignal): Promise<string[]> {
  const names = wants.affinityGroups ?? []
  const has = machine.affinityGroups.filter((one) => !one.explicitDedication).map((one) => one.name)
  if (names.every((name) => has.includes(name))) return []
  const reasons = await Promise.all(names.map((name) => groupRefusal(vm, name, groups, signal)))
  const found = reasons.filter((reason) => reason !== null)
  if (found.length === 0 && names.length > 1)
    found.push(
      `a VM can be in only one proximity placement group, but affinityGroups lists ${names.length} (${names.join(', ')}); keep only one`,
    )
  if (isEphemeral(vm))
    found.push(
      'a VM with an ephemeral OS disk cannot be deallocated, so noderoll cannot change its affinity groups; move its data and replace the VM',
    )
  return found
}

async function groupRefusal(vm: AzureVm, name: string, groups: Groups, signal: AbortSignal): Promise<string | null> {
  if (name !== name.toLowerCase()) return `affinity group ${name} must be written in lower case: ${name.toLowerCase()}`
  const isId = name.startsWith('/')
  const type = isId ? partsOf(name).type : 'proximityplacementgroups'
  if (type === 'proximityplacementgroups' && (await groups.placementGroup(name, signal)) !== null)
    return setRefusal(vm, name, groups, signal)
  if (type === 'availabilitysets' || (!isId && (await groups.availabilitySet(name, signal)) !== null))
    return `${name} is an availability set, which an existing VM cannot join; list a proximity placement group instead, or move its data and replace the VM`
  if (type !== 'proximityplacementgroups') return `${name} is not a proximity placement group; correct affinityGroups`
  return !isId && (await groups.hostGroup(name, signal))
    ? `affinity group ${name} is a group of dedicated hosts, which noderoll cannot set; remove it from affinityGroups`
    : `there is no proximity placement group ${name}; create the group, or correct affinityGroups`
}

/** Azure requires a VM and its availability set to be in the same proximity placement group. */
async function setRefusal(vm: AzureVm, name: string, groups: Groups, signal: AbortSignal): Promise<string | null> {
  const id = vm.availabilitySet?.id
  const set = id ? await groups.availabilitySet(id, signal) : null
  if (set === null) return null
  const has = set.proximityPlacementGroup?.id ? partsOf(set.proximityPlacementGroup.id).name : null
  if (has !== null && (has === name || has === partsOf(name).name)) return null
  const where = has === null ? 'in no proximity placement group' : `in proximity placement group ${has}`
  return `the VM is in availability set ${set.name}, which is ${where}; add the availability set to ${name} first`
}
