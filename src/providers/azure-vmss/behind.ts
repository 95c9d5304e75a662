import type { Difference } from '../../core/model/difference.ts'
import { tagOf } from '../azure/tags.ts'
import { imageDifference } from './image.ts'
import type { Instance, ScaleSet } from './schema.ts'

/**
 * Azure never returns the bootstrap data (custom data) of a scale set. So an administrator stores a hash of this data
 * in this tag of the scale set. The tags of an instance prove nothing, because they follow those of the scale set.
 */
export const BOOTSTRAP_TAG = 'noderoll-bootstrap'

export function sizeDifference(has: string, wants: string): Difference | null {
  return has.toLowerCase() === wants.toLowerCase() ? null : { kind: 'offerings', has, wants: [wants] }
}

/**
 * Returns how an instance differs from the model of its scale set (VMSS-01). `latestModelApplied` alone is not enough: it
 * is also false after a change that needs no new instance, such as a change of the load balancer.
 */
export function differencesFromModel(
  instance: Instance,
  { sku, tags, virtualMachineProfile }: ScaleSet,
  isInPlace?: boolean,
): Difference[] {
  const differences: Difference[] = []
  const size = sizeDifference(instance.sku.name, sku.name)
  if (size !== null) differences.push(size)
  const has = instance.storageProfile
  const wants = virtualMachineProfile?.storageProfile
  const image = imageDifference(has?.imageReference, wants?.imageReference)
  if (image !== null) differences.push(image)
  // Azure can omit the disk size, for example for a deallocated instance.
  const [hasGiB, wantsGiB] = [has?.osDisk?.diskSizeGB, wants?.osDisk?.diskSizeGB]
  if (hasGiB && wantsGiB && hasGiB !== wantsGiB) differences.push({ kind: 'rootDiskGiB', has: hasGiB, wants: wantsGiB })
  const hash = tagOf(tags, BOOTSTRAP_TAG)
  // An instance can get a newer model without a new OS disk. It has then not run the bootstrap data of that model.
  const isOlder = !isInPlace && Number(instance.timeCreated) < Number(virtualMachineProfile?.timeCreated)
  if (hash !== undefined && (!instance.latestModelApplied || isOlder)) differences.push({ kind: 'bootstrap', hash })
  return differences
}
