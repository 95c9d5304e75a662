import { hasOffering } from '../../core/model/machine.js'
import { isInGroups } from '../../core/pools/affinity-groups.js'
import type { MachineChange } from '../../ports/machines.js'
import { findOffering, type OfferingRules, whyNoWayBack } from './offerings.js'
import type { CksCluster, Offering } from './schema.js'

const FILE_SYSTEM =
  'the default CKS template does not grow the file system after its first boot; after the rollout, grow it on each node (docs/cloudstack.md)'
const FIRST_CONTROL_VM =
  'CKS can send all API requests to the first control VM. The cluster then has no API while this VM is off (docs/cloudstack.md)'

/** Returns what CloudStack's Kubernetes Service does not learn about this change, or does not do for it. */
export function cksWarnings({ machine, type, wants }: MachineChange, cluster: CksCluster): string[] {
  const warnings: string[] = []
  const stillCreates = `CloudStack still creates new ${type} nodes with`
  const fix = 'after you add nodes, start a rollout to change them'
  const name = cluster[`${type}offeringname`] ?? cluster.serviceofferingname
  const id = cluster[`${type}offeringid`] ?? cluster.serviceofferingid
  if (wants.offering !== null && name && ![name, id].includes(wants.offering))
    warnings.push(
      `${stillCreates} offering ${name}, not ${wants.offering}; ${fix}. scaleKubernetesCluster cannot store an offering that the VMs already have`,
    )
  if ((wants.rootDiskGiB ?? 0) > (machine.rootDiskGiB ?? 0))
    warnings.push(`${stillCreates} the original root disk size; ${fix}`, FILE_SYSTEM)
  if (wants.affinityGroups !== null && !isInGroups(machine, wants.affinityGroups))
    warnings.push(`${stillCreates} the original affinity groups; ${fix}`)
  if (type === 'control') warnings.push(FIRST_CONTROL_VM)
  return warnings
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
