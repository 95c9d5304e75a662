import { hasOffering, type Machine } from '../../core/model/machine.ts'
import type { MachineChange, MachineWants, Together } from '../../ports/machines.ts'
import type { Catalog } from './catalog.ts'
import { toGroup, typeOf } from './machine.ts'
import { findOffering, type OfferingRules, whyIncompatible, whyNoWayBack } from './offerings.ts'
import type { CksCluster, Offering } from './schema.ts'
import { cksWarnings } from './warnings.ts'

/** Returns why noderoll must not stop any VM of this cluster. */
export function clusterRefusals({ name, clustertype, autoscalingenabled }: CksCluster): string[] {
  if (clustertype === 'ExternalManaged')
    return [
      `another tool manages cluster ${name} (ExternalManaged), and Cluster API deletes a VM that stops; change the machines with that tool`,
    ]
  if (!autoscalingenabled) return []
  return [
    `cluster ${name} scales automatically, and could delete a node during the rollout; turn off autoscaling in CloudStack`,
  ]
}

/** Returns the reasons why a VM cannot get these settings, one sentence each (CKS-04, CKS-05). */
export function refusalsOf(
  machine: Machine,
  wants: MachineWants,
  { offerings, groups }: Pick<Catalog, 'offerings' | 'groups'>,
  rules: OfferingRules = {},
): string[] {
  const { rootDiskGiB, affinityGroups } = wants
  const reasons = offeringRefusals(machine, wants, offerings, rules)
  const has = machine.rootDiskGiB ?? 0
  if (rootDiskGiB !== null && rootDiskGiB < has)
    reasons.push(`the root disk of ${machine.name} has ${has} GiB and cannot shrink to ${rootDiskGiB} GiB`)
  for (const name of affinityGroups ?? []) {
    const group = groups.find((one) => one.name === name)
    if (group === undefined) reasons.push(`there is no affinity group ${name}; correct the name`)
    else if (toGroup(group).explicitDedication)
      reasons.push(
        `affinity group ${name} reserves dedicated hardware, so noderoll cannot set it; remove it from affinityGroups`,
      )
  }
  return reasons
}

function offeringRefusals(
  machine: Machine,
  { offering, rootDiskGiB }: MachineWants,
  offerings: readonly Offering[],
  rules: OfferingRules,
): string[] {
  // A VM keeps its offering even if the offering was deleted.
  if (offering === null || hasOffering(machine, offering)) return []
  const wanted = findOffering(offerings, offering)
  if (wanted.kind === 'none') return [wanted.why]
  const { iscustomized, rootdisksize } = wanted.offering
  if (iscustomized) return [`offering ${offering} does not set CPU and memory; choose an offering with fixed values`]
  const current = findOffering(offerings, machine.offering)
  const conflicts = current.kind === 'found' ? whyIncompatible(current.offering, wanted.offering, rules) : []
  const reasons = conflicts.map(
    (why) => `CloudStack cannot change offering ${machine.offering} to ${offering}, because ${why}`,
  )
  const disk = `offering ${offering} has a root disk of ${rootdisksize} GiB`
  if (rootdisksize && rootdisksize < (machine.rootDiskGiB ?? 0))
    reasons.push(`${disk}, and a disk of ${machine.rootDiskGiB} GiB cannot shrink`)
  if (rootdisksize && rootdisksize < (rootDiskGiB ?? 0)) reasons.push(`${disk}, but rootDiskGiB is ${rootDiskGiB}`)
  if (reasons.length > 0) return reasons.map((why) => `${why}; choose another offering`)
  const risk = rules.allowOneWayChange ? null : whyNoWayBack(machine, wanted.offering, offerings, rules)
  return risk === null ? [] : [`${risk}; to accept this risk, set machines.allowOneWayChange: true`]
}

/** Refuses VMs whose type in CloudStack differs from the type of their pool, and collects the warnings. */
export function togetherOf(changes: readonly MachineChange[], cluster: CksCluster): Together {
  const refusals: Record<string, string[]> = {}
  const warnings = cksWarnings(changes, cluster)
  for (const { machine, type } of changes) {
    const vm = cluster.virtualmachines?.find(({ id }) => id === machine.id)
    const shown = (vm && typeOf(vm)) ?? type
    if (shown !== type)
      refusals[machine.id] = [
        `the VM has the type ${shown} in CloudStack, but its pool has the type ${type}; correct the selector of the pool`,
      ]
  }
  return { refusals, warnings }
}
