import { SCALE_SET_CALLS, type ScaleSetCallName } from './scale-sets/scale-set-calls.ts'

/** The supported ARM calls, except those for scale sets. `other` is any unsupported request. */
const ARM_CALLS = [
  'listVms',
  'getVm',
  'instanceView',
  'vmSizes',
  'createVm',
  'updateVm',
  'deleteVm',
  'deallocate',
  'powerOff',
  'start',
  'restart',
  'listDisks',
  'getDisk',
  'createDisk',
  'updateDisk',
  'deleteDisk',
  'getPlacementGroup',
  'getAvailabilitySet',
  'availabilitySetSizes',
  'getHostGroup',
  'getGalleryImage',
  'getMarketplaceImage',
  'listAutoscaleSettings',
  'skus',
  'usages',
  'locationSizes',
  'operation',
  'other',
] as const

export type ArmCallName = (typeof ARM_CALLS)[number] | ScaleSetCallName

export interface ArmCall {
  readonly call: ArmCallName
  readonly subscription: string
  /** Null if the URL contains no resource group, for example in a list of all VMs of the subscription. */
  readonly resourceGroup: string | null
  readonly name: string
  /** Id of the scale set's instance in the URL, or null. `*` means all instances. */
  readonly instance: string | null
  readonly query: URLSearchParams
}

const PROVIDER = '/providers/microsoft.compute'

/**
 * Supported calls for resources in a resource group. Paths are relative to `/providers/Microsoft.Compute`, and `*`
 * matches any name.
 */
const RESOURCES: readonly (readonly [method: string, path: string, call: ArmCallName])[] = [
  ['GET', 'virtualmachines', 'listVms'],
  ['GET', 'virtualmachines/*', 'getVm'],
  ['PUT', 'virtualmachines/*', 'createVm'],
  ['PATCH', 'virtualmachines/*', 'updateVm'],
  ['DELETE', 'virtualmachines/*', 'deleteVm'],
  ['GET', 'virtualmachines/*/instanceview', 'instanceView'],
  ['GET', 'virtualmachines/*/vmsizes', 'vmSizes'],
  ['POST', 'virtualmachines/*/deallocate', 'deallocate'],
  ['POST', 'virtualmachines/*/poweroff', 'powerOff'],
  ['POST', 'virtualmachines/*/start', 'start'],
  ['POST', 'virtualmachines/*/restart', 'restart'],
  ['GET', 'disks', 'listDisks'],
  ['GET', 'disks/*', 'getDisk'],
  ['PUT', 'disks/*', 'createDisk'],
  ['PATCH', 'disks/*', 'updateDisk'],
  ['DELETE', 'disks/*', 'deleteDisk'],
  ['GET', 'proximityplacementgroups/*', 'getPlacementGroup'],
  ['GET', 'availabilitysets/*', 'getAvailabilitySet'],
  ['GET', 'availabilitysets/*/vmsizes', 'availabilitySetSizes'],
  ['GET', 'hostgroups/*', 'getHostGroup'],
  ['GET', 'galleries/*/images/*/versions/*', 'getGalleryImage'],
  ...SCALE_SET_CALLS,
]

const SUBSCRIPTION: readonly (readonly [path: string, call: ArmCallName])[] = [
  ['skus', 'skus'],
  ['virtualmachines', 'listVms'],
  ['virtualmachinescalesets', 'listScaleSets'],
  ['locations/*/publishers/*/artifacttypes/vmimage/offers/*/skus/*/versions/*', 'getMarketplaceImage'],
  ['locations/*/sharedgalleries/*/images/*/versions/*', 'getGalleryImage'],
  ['locations/*/communitygalleries/*/images/*/versions/*', 'getGalleryImage'],
  ['locations/*/usages', 'usages'],
  ['locations/*/vmsizes', 'locationSizes'],
  ['locations/*/operations/*', 'operation'],
  ['locations/*/diskoperations/*', 'operation'],
]

/** Parses a request. Like ARM, does not distinguish upper and lower case in the path. Accepts every `api-version`. */
export function parseArmCall(method: string, url: URL): ArmCall {
  const match = /^\/subscriptions\/([^/]+)(?:\/resourcegroups\/([^/]+))?(\/.*)?$/i.exec(url.pathname)
  const [, subscription = '', group, rest = ''] = match ?? []
  const resourceGroup = group === undefined ? null : decodeURIComponent(group)
  const known = { subscription, resourceGroup, query: url.searchParams }
  if (method === 'GET' && rest.toLowerCase() === '/providers/microsoft.insights/autoscalesettings')
    return { ...known, call: 'listAutoscaleSettings', name: '', instance: null }
  if (!rest.toLowerCase().startsWith(`${PROVIDER}/`)) return { ...known, call: 'other', name: '', instance: null }
  const segments = rest.slice(PROVIDER.length + 1).split('/')
  const found =
    resourceGroup === null
      ? SUBSCRIPTION.find(([path]) => method === 'GET' && fits(path, segments))
      : RESOURCES.find(([verb, path]) => verb === method && fits(path, segments))
  const call = found === undefined ? 'other' : (found[found.length - 1] as ArmCallName)
  const version = /\/versions\/([^/]+)$/i.exec(rest)?.[1]
  const name = version ?? (resourceGroup === null ? (segments[3] ?? segments[1]) : segments[1])
  const instance = /\/virtualmachinescalesets\/[^/]+\/virtualmachines\/([^/]+)/i.exec(rest)?.[1]
  return {
    ...known,
    ...{ call, name: decodeURIComponent(name ?? '') },
    instance: instance === undefined ? null : decodeURIComponent(instance),
  }
}

function fits(path: string, segments: readonly string[]): boolean {
  const pattern = path.split('/')
  return (
    pattern.length === segments.length &&
    pattern.every((part, at) => (part === '*' ? segments[at] !== '' : part === segments[at]?.toLowerCase()))
  )
}
