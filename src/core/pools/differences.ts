import type { Difference, SettingDifference } from '../model/difference.ts'
import { hasOffering, type Machine, reportedBehind } from '../model/machine.ts'
import type { PoolSettings } from '../model/pool.ts'
import { comparableGroups, isInGroups, recordedGroups } from './affinity-groups.ts'

/**
 * Compares a machine with settings, and adds the other differences in `behind` (CKS-10). Accepts every VM size in
 * `offerings`, and a root disk that is larger than configured.
 */
export function differences(
  machine: Machine,
  settings: PoolSettings,
  behind: readonly Difference[] = reportedBehind(machine),
): Difference[] {
  const found: Difference[] = settingDifferences(machine, settings)
  if (settings.anyModel) return found
  for (const one of withoutAcceptedOffering(behind, machine, settings))
    if (!found.some((known) => isSameSetting(known, one))) found.push(one)
  return found
}

export function settingDifferences(machine: Machine, settings: PoolSettings): SettingDifference[] {
  const { offerings, rootDiskGiB, imageVersion } = settings
  const { offering, rootDiskGiB: hasGiB } = machine
  const image = machine.group?.imageVersion
  const groups = recordedGroups(settings)
  const found: SettingDifference[] = []
  if (offerings !== null && offerings.length > 0 && !offerings.some((one) => hasOffering(machine, one)))
    found.push({ kind: 'offerings', has: offering, wants: offerings })
  if (rootDiskGiB !== null && hasGiB !== null && hasGiB < rootDiskGiB)
    found.push({ kind: 'rootDiskGiB', has: hasGiB, wants: rootDiskGiB })
  if (imageVersion !== undefined && image !== undefined && image !== imageVersion)
    found.push({ kind: 'imageVersion', has: image, wants: imageVersion })
  if (groups !== null && !isInGroups(machine, groups))
    found.push({ kind: 'affinityGroups', has: comparableGroups(machine), wants: groups })
  return found
}

/** Every offering in the pool's list is up to date, also if the model has another one of them (CKS-01). */
export function withoutAcceptedOffering(
  behind: readonly Difference[],
  { offering }: Machine,
  { offerings }: PoolSettings,
): readonly Difference[] {
  return offerings?.includes(offering) ? behind.filter(({ kind }) => kind !== 'offerings') : behind
}

function isSameSetting(a: Difference, b: Difference): boolean {
  const isComparable = 'has' in a && 'has' in b && a.kind === b.kind
  return isComparable && JSON.stringify([a.has, a.wants]) === JSON.stringify([b.has, b.wants])
}
