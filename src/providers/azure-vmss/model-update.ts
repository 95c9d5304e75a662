import type { VirtualMachineScaleSetUpdate } from '@azure/arm-compute'
import type { GroupModel } from '../../core/groups/group-model.ts'
import { withVersion } from './image.ts'
import type { ScaleSet } from './schema.ts'

/** The settings of a scale set that noderoll can change. */
export type ScaleSetChange = Partial<GroupModel> & { readonly capacity?: number }

/** Builds the request that changes a scale set. Azure keeps all fields that the request omits. */
export function updateOf(
  { sku, virtualMachineProfile }: ScaleSet,
  { offering, capacity, rootDiskGiB, imageVersion }: ScaleSetChange,
): VirtualMachineScaleSetUpdate {
  const image = virtualMachineProfile?.storageProfile?.imageReference
  const storageProfile = {
    // For a gallery image, Azure refuses a storage profile without the image.
    ...((imageVersion || rootDiskGiB) && image ? { imageReference: withVersion(image, imageVersion) } : {}),
    ...(rootDiskGiB ? { osDisk: { diskSizeGB: rootDiskGiB } } : {}),
  }
  // Azure replaces all fields of `sku`. With an outdated `capacity`, it would add or delete instances.
  const { tier } = sku
  const wanted = { name: offering ?? sku.name, capacity: capacity ?? sku.capacity, ...(tier ? { tier } : {}) }
  return {
    ...((offering ?? capacity) === undefined ? {} : { sku: wanted }),
    ...(Object.keys(storageProfile).length === 0 ? {} : { virtualMachineProfile: { storageProfile } }),
  }
}
