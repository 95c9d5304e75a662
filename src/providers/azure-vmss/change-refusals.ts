import { sayDifferences } from '../../core/model/difference.ts'
import { NO_SETTINGS } from '../../core/model/pool.ts'
import { differences } from '../../core/pools/differences.ts'
import type { MachineChange } from '../../ports/machines.ts'
import { osDiskRefusals, type SizeNeeds, sizeRefusals } from '../azure/size-refusals.ts'
import { regionRefusals, type Size } from '../azure/sizes.ts'
import { sizeDifference } from './behind.ts'
import { isSameImage, versionOf, versionRefusals } from './image.ts'
import type { AzureVmssOptions } from './options.ts'
import { type Instance, isFlexible, type ScaleSet } from './schema.ts'

/** An instance, its scale set with the current model, and the settings that noderoll would write to this model. */
export interface PlannedChange
  extends MachineChange,
    Pick<AzureVmssOptions, 'inPlace' | 'allowTempDiskChange' | 'externallyManaged'> {
  readonly instance: Instance
  readonly scaleSet: ScaleSet
  readonly sizes: ReadonlyMap<string, Size>
}

/** Returns why the instance or its replacement cannot have the new model, one sentence each. */
export function* changeRefusals(change: PlannedChange): Generator<string> {
  const { machine, scaleSet, wants, sizes, inPlace } = change
  const { name, sku, location, virtualMachineProfile } = scaleSet
  const storage = virtualMachineProfile?.storageProfile
  if (change.strategy === 'powerCycle') {
    if (isFlexible(scaleSet))
      yield `scale set ${name} has Flexible orchestration, so noderoll cannot stop its instances; set reboot to replace, or machines.provider to azure-vm`
    return
  }
  if (change.externallyManaged) yield* machinePoolRefusals(change)
  if (wants.imageVersion !== undefined) yield* versionRefusals(storage?.imageReference, wants.imageVersion)
  if (wants.rootDiskGiB !== null) yield* osDiskRefusals(wants.rootDiskGiB)
  if (wants.offering !== null) yield* regionRefusals(wants.offering, sizes, location)
  if (inPlace !== undefined) yield* inPlaceRefusals(change)
  const size = sizes.get((wants.offering ?? sku.name).toLowerCase())
  if (size === undefined || size.name === machine.offering) return
  yield* sizeRefusals(needsOf(change), size)
  if (storage?.osDisk?.diffDiskSettings && !size.ephemeralOsDisk)
    yield `size ${size.name} does not support the ephemeral OS disks of scale set ${name}; choose another size`
}

/** Cluster API leaves only the capacity to other tools. It restores the size and the image of the model. */
function* machinePoolRefusals({ wants: { offering, imageVersion }, scaleSet }: PlannedChange): Generator<string> {
  const { name, sku, virtualMachineProfile } = scaleSet
  const say = (what: string, field: string): string =>
    `Cluster API restores the ${what} of scale set ${name} (machines.externallyManaged); change it in the AzureMachinePool, and remove ${field} from the spec`
  if (offering !== null && sizeDifference(sku.name, offering) !== null) yield say('size', 'offering')
  if (imageVersion !== undefined && imageVersion !== versionOf(virtualMachineProfile?.storageProfile?.imageReference))
    yield say('image', 'imageVersion')
}

/** Returns why noderoll cannot change an instance in place (VMSS-04). */
function* inPlaceRefusals({ machine, behind, scaleSet, wants, inPlace }: PlannedChange): Generator<string> {
  const { name, sku, virtualMachineProfile } = scaleSet
  if (isFlexible(scaleSet))
    yield `scale set ${name} has Flexible orchestration, so noderoll can only replace its instances; remove machines.inPlace, or set machines.provider to azure-vm`
  const { offering, rootDiskGiB, imageVersion } = wants
  const all = differences(machine, { ...NO_SETTINGS, rootDiskGiB, imageVersion }, behind)
  const others = all.filter(({ kind }) => kind !== 'offerings')
  if (inPlace === 'update' && others.length > 0)
    yield `with machines.inPlace: update, noderoll cannot change ${sayDifferences(others)}; set machines.inPlace to reimage`
  const isResized = sizeDifference(machine.offering, offering ?? sku.name) !== null
  if (isResized && virtualMachineProfile?.storageProfile?.osDisk?.diffDiskSettings)
    yield `scale set ${name} has ephemeral OS disks, so Azure cannot change the size of its instances; remove machines.inPlace`
}

/** In place, the size must fit the instance. A replacement has what the model describes, and gets the disks of pods. */
function needsOf({ machine, instance, scaleSet, sizes, inPlace, allowTempDiskChange }: PlannedChange): SizeNeeds {
  const model = scaleSet.virtualMachineProfile
  const storage = inPlace ? instance.storageProfile : model?.storageProfile
  const ofPods = instance.storageProfile?.dataDisks?.filter(({ createOption }) => createOption === 'Attach') ?? []
  const disks = [model?.storageProfile?.osDisk, ...(storage?.dataDisks ?? []), ...ofPods]
  const has = sizes.get(machine.offering.toLowerCase())
  const before = inPlace ? has : sizes.get(scaleSet.sku.name.toLowerCase())
  // Another image can be for another architecture or generation than the old instance.
  const bootsAlike = inPlace || isSameImage(instance.storageProfile?.imageReference, storage?.imageReference)
  return {
    location: scaleSet.location,
    zones: scaleSet.zones ?? [],
    architecture: bootsAlike ? has?.architecture : undefined,
    generation: bootsAlike ? instance.instanceView?.hyperVGeneration : undefined,
    // If the model names no controller, Azure chooses one for each new instance.
    controller: storage?.diskControllerType ?? (inPlace ? 'SCSI' : undefined),
    isInScaleSet: true,
    osType: model?.storageProfile?.osDisk?.osType ?? instance.storageProfile?.osDisk?.osType,
    tempDiskAs: allowTempDiskChange ? undefined : before,
    diskTypes: disks.flatMap((disk) => disk?.managedDisk?.storageAccountType ?? []),
    dataDisks: storage?.dataDisks?.length ?? 0,
    interfaces: model?.networkProfile?.networkInterfaceConfigurations?.length ?? 0,
  }
}
