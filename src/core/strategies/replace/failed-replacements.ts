import { reachedBy } from '../../cluster/reach.ts'
import type { Change } from '../../model/change.ts'
import { isBeingDeleted } from '../../model/machine.ts'
import type { Member } from '../../model/member.ts'
import type { ClusterRecord } from '../../model/record.ts'
import { protectedByRollout } from './group-record.ts'
import { isOld } from './replace-pool.ts'
import { needsVerification, surplusMachines } from './spares-to-verify.ts'

/**
 * Returns the new machines of a failed change that were never verified, and run no Ready node. Each keeps the place of a node in
 * its group and its zone. The rollout replaces an outdated one anyway, and its cleanup deletes a spare.
 */
export function failedReplacements(change: Change, members: readonly Member[], record: ClusterRecord): Member[] {
  if (change.failure === null) return []
  const spares = surplusMachines(members, record)
  return reachedBy(change, members, 'added').filter((member) => {
    const { machine, node } = member
    const hasNotJoined = node?.ready !== 'ready' && machine.operation === null && needsVerification(member)
    const goesAnyway = isOld(member) || spares.has(machine.id) || isBeingDeleted(machine)
    const stored = record.groups?.[machine.group?.id ?? '']
    const isKeptByUser =
      machine.group?.isProtected === true && !(stored && protectedByRollout(stored, [machine]).length > 0)
    return (
      (lackedCapacity(member) || hasNotJoined) && !goesAnyway && !isKeptByUser && machine.group?.updatesBy === 'replace'
    )
  })
}

export function lackedCapacity({ machine, node }: Member): boolean {
  return node === null && machine.power === 'stopped' && machine.failure?.isCapacity === true
}
