import type { GroupFacts, Machine } from '../../core/model/machine.ts'
import type { MachineGroup } from '../../ports/machines.ts'
import { affinityGroupsOf } from '../azure/ids.ts'
import { cpuAndMemoryOf, type Size } from '../azure/sizes.ts'
import { failureOf, operationOf, powerOf } from '../azure/state.ts'
import { tagOf } from '../azure/tags.ts'
import { BOOTSTRAP_TAG, differencesFromModel } from './behind.ts'
import { versionOf } from './image.ts'
import type { AzureVmssOptions } from './options.ts'
import { type Instance, isFlexible, type ScaleSet } from './schema.ts'

/** How noderoll changes the instances if the spec contains `inPlace`. */
const STRATEGIES = { update: 'restart', reimage: 'reimage' } as const

export function toMachine(
  instance: Instance,
  scaleSet: ScaleSet,
  size: Size | undefined,
  { resourceGroup, inPlace }: Pick<AzureVmssOptions, 'resourceGroup' | 'inPlace'>,
): Machine {
  const group = scaleSet.name.toLowerCase()
  const imageVersion = versionOf(instance.storageProfile?.imageReference)
  const failure = failureOf(instance)
  const bootstrap = tagOf(scaleSet.tags, BOOTSTRAP_TAG)
  return {
    id: `${group}/${instance.instanceId.toLowerCase()}`,
    name: (instance.osProfile?.computerName ?? instance.name).toLowerCase(),
    providerId: `azure://${instance.id}`,
    power: powerOf(instance),
    operation: operationOf(instance),
    offering: size?.name ?? instance.sku.name,
    rootDiskGiB: instance.storageProfile?.osDisk?.diskSizeGB ?? null,
    rootDiskFixed: null,
    affinityGroups: affinityGroupsOf(scaleSet, resourceGroup),
    ...cpuAndMemoryOf(size),
    ...(size?.localDisks ? { hasTempDisk: true } : {}),
    ...(failure === undefined ? {} : { failure }),
    group: {
      id: group,
      updatesBy: inPlace === undefined ? 'replace' : STRATEGIES[inPlace],
      behind: differencesFromModel(instance, scaleSet, inPlace !== undefined),
      ...(imageVersion === null ? {} : { imageVersion }),
      ...(bootstrap === undefined ? {} : { bootstrap }),
      ...(instance.protectionPolicy?.protectFromScaleIn ? { isProtected: true } : {}),
      ...zonesOf(instance, scaleSet),
    },
  }
}

/** Names the zones as the labels of Nodes do, such as `westeurope-1`. */
function zonesOf(instance: Instance, scaleSet: ScaleSet): Pick<GroupFacts, 'zones' | 'zone'> {
  const region = scaleSet.location.toLowerCase().replaceAll(' ', '')
  const named = ({ zones }: Instance | ScaleSet): string[] => (zones ?? []).map((zone) => `${region}-${zone}`).sort()
  const zones = named(scaleSet)
  const zone = named(instance).find((one) => zones.includes(one))
  return zones.length < 2 ? {} : { zones, ...(zone !== undefined && { zone }) }
}

export function toGroup(scaleSet: ScaleSet): MachineGroup {
  const profile = scaleSet.virtualMachineProfile?.storageProfile
  return {
    id: scaleSet.name.toLowerCase(),
    capacity: scaleSet.sku.capacity,
    version: scaleSet.etag ?? '',
    operation: operationOf(scaleSet),
    model: {
      offering: scaleSet.sku.name,
      rootDiskGiB: profile?.osDisk?.diskSizeGB ?? null,
      imageVersion: versionOf(profile?.imageReference),
    },
    providerIdPrefix: `azure://${idPrefixOf(scaleSet)}`.toLowerCase(),
  }
}

/** A VM of a Flexible scale set is a resource of its own, with a name such as `workers_1a2b3c4d`. */
function idPrefixOf(scaleSet: ScaleSet): string {
  if (!isFlexible(scaleSet)) return `${scaleSet.id}/virtualMachines/`
  return `${scaleSet.id.replace(/\/virtualMachineScaleSets\//i, '/virtualMachines/')}_`
}

/** Splits the id of a machine, such as `workers/11` or `workers/workers_1a2b3c4d`. Returns null if the id has another form. */
export function partsOfMachine(id: string): { readonly scaleSet: string; readonly instance: string } | null {
  const [, scaleSet, instance] = /^([^/]+)\/([^/]+)$/.exec(id) ?? []
  return scaleSet === undefined || instance === undefined ? null : { scaleSet, instance }
}
