import { hasOffering } from '../../core/model/machine.ts'
import { isInGroups } from '../../core/pools/affinity-groups.ts'
import type { MachineChange } from '../../ports/machines.ts'
import { findOffering, type OfferingRules, whyNoWayBack } from './offerings.ts'
import type { CksCluster, Offering } from './schema.ts'

const FILE_SYSTEM =
  'the default CKS template does not grow the file system after its first boot; after the rollout, grow it on each node (docs/cloudstack.md)'
const FIRST_CONTROL_VM =
  'CKS can send all API requests to the first control VM. The cluster then has no API while this VM is off (docs/cloudstack.md)'

/** Returns what CloudStack's Kubernetes Service does not learn about this change, or does not do for it. */
export function cksWarnings(changes: readonly MachineChange[], cluster: CksCluster): string[] {
  const fix = 'after you add nodes, start a rollout to change them'
  const types = [...new Set(changes.map(({ type }) => type))]
  const forNewNodes = types.flatMap((type) => {
    const kept = new Set(changes.filter((one) => one.type === type).flatMap((one) => keptSettings(one, cluster)))
    return kept.size === 0 ? [] : `new ${type} nodes with ${[...kept].join(' and ')}`
  })
  return [
    ...(forNewNodes.length === 0 ? [] : [`CloudStack still creates ${forNewNodes.join(', and ')}; ${fix}`]),
    ...(changes.some(growsDisk) ? [FILE_SYSTEM] : []),
    ...(types.includes('control') ? [FIRST_CONTROL_VM] : []),
  ]
}

/** `scaleKubernetesCluster` cannot store an offering that the VMs already have. */
function keptSettings(change: MachineChange, cluster: CksCluster): string[] {
  const { machine, type, wants } = change
  const name = cluster[`${type}offeringname`] ?? cluster.serviceofferingname
  const id = cluster[`${type}offeringid`] ?? cluster.serviceofferingid
  return [
    wants.offering !== null && name && ![name, id].includes(wants.offering) && `offering ${name}`,
    growsDisk(change) && 'the original root disk size',
    wants.affinityGroups !== null && !isInGroups(machine, wants.affinityGroups) && 'the original affinity groups',
  ].flatMap((one) => one || [])
}

function growsDisk({ machine, wants }: MachineChange): boolean {
  return (wants.rootDiskGiB ?? 0) > (machine.rootDiskGiB ?? 0)
}

/** Returns a warning for each change without a way back that the spec allows. */
export function oneWayWarnings(
  changes: readonly MachineChange[],
  offerings: readonly Offering[],
  rules: OfferingRules,
): string[] {
  if (!rules.allowOneWayChange) return []
  const warnings = changes.flatMap(({ machine, wants: { offering } }) => {
    if (offering === null || hasOffering(machine, offering)) return []
    const wanted = findOffering(offerings, offering)
    return wanted.kind === 'found' ? (whyNoWayBack(machine, wanted.offering, offerings, rules) ?? []) : []
  })
  return [...new Set(warnings)]
}
