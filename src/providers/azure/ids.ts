import type { z } from 'zod'
import type { AffinityGroup } from '../../core/model/machine.ts'
import type { AzureOptions } from './options.ts'
import type { reference } from './schema.ts'

type Reference = z.output<typeof reference>

// Azure returns the same id in different letter cases. Convert ids to lower case before you compare or show them.

/** Returns the proximity placement group and the group of dedicated hosts of a VM or scale set. */
export function affinityGroupsOf(
  placed: { readonly proximityPlacementGroup?: Reference; readonly hostGroup?: Reference; readonly host?: Reference },
  resourceGroup: string,
): AffinityGroup[] {
  const placement = placed.proximityPlacementGroup?.id
  const dedicated = placed.hostGroup?.id ?? placed.host?.id
  return [
    ...(placement ? [{ name: groupName(placement, resourceGroup), explicitDedication: false }] : []),
    ...(dedicated ? [{ name: partsOf(dedicated).name, explicitDedication: true }] : []),
  ]
}

/** Returns the name of a proximity placement group, or its full id if it is in another resource group. */
function groupName(id: string, resourceGroup: string): string {
  const { group, name } = partsOf(id)
  return group === resourceGroup.toLowerCase() ? name : id.toLowerCase()
}

/** Returns the resource id of a proximity placement group from its name in the spec. */
export function groupId(name: string, { subscriptionId, resourceGroup }: AzureOptions): string {
  if (name.startsWith('/')) return name
  return `/subscriptions/${subscriptionId}/resourceGroups/${resourceGroup}/providers/Microsoft.Compute/proximityPlacementGroups/${name}`
}

/** Returns the parts of a resource id. For a dedicated host, type and name are those of its host group. */
export function partsOf(id: string): { group: string; type: string; name: string } {
  const pattern = /\/resourcegroups\/([^/]+)\/providers\/microsoft\.compute\/([^/]+)\/([^/]+)/
  const [, group = '', type = '', name = ''] = pattern.exec(id.toLowerCase()) ?? []
  return { group, type, name }
}
