import type { Machine } from '../model/machine.ts'
import type { PoolSettings } from '../model/pool.ts'

/** Returns the stored affinity groups of a pool. Null if there are none: noderoll then changes no groups (CKS-05). */
export function recordedGroups({ affinityGroups }: PoolSettings): readonly string[] | null {
  return affinityGroups === null || affinityGroups.length === 0 ? null : affinityGroups
}

/** Returns the affinity groups that noderoll may change. It never changes groups for dedicated hardware. */
export function comparableGroups(machine: Machine): string[] {
  return machine.affinityGroups
    .filter((group) => !group.explicitDedication)
    .map((group) => group.name)
    .sort()
}

/** True if the machine is in exactly these affinity groups. Ignores groups for dedicated hardware. */
export function isInGroups(machine: Machine, names: readonly string[]): boolean {
  return comparableGroups(machine).join('\n') === [...new Set(names)].sort().join('\n')
}
