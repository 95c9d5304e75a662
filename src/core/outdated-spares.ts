import type { Member } from './model.js'
import type { ClusterRecord } from './record.js'
import { isIncluded, type RolloutSpec } from './spec.js'

/**
 * Counts a spare of an earlier rollout as broken if it never passed a verification, and its model has changed since.
 * The rollout then replaces it first. Otherwise, the bad model would also stop the rollout that corrects it.
 */
export function withOutdatedSpares(
  members: readonly Member[],
  { unverified, groups }: ClusterRecord,
  only: RolloutSpec['only'],
): readonly Member[] {
  if (!unverified) return members
  return members.map((member) => {
    const { id, group = '', behind = [] } = member.machine
    const isSpare = unverified.includes(id) && groups?.[group]?.machines.includes(id) === false
    return isSpare && behind.length > 0 && isIncluded(only, member) ? { ...member, isBroken: true } : member
  })
}
