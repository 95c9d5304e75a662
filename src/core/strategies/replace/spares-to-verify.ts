import { compareNames } from '../../cluster/order.ts'
import { awaitsTestPod } from '../../groups/untested-mark.ts'
import { isBeingDeleted } from '../../model/machine.ts'
import type { Member } from '../../model/member.ts'
import type { ClusterRecord } from '../../model/record.ts'
import { canBeSpare, isCordonedByNoderoll, isInService, isOld } from './replace-pool.ts'
import { surplusOf } from './surplus.ts'

/**
 * Chooses the new machines that need their verification now. `counted` are those that were in service a moment ago:
 * the rollout relies on them, so they must not escape the verification by failing right before it. Machines that
 * still boot are for other old nodes.
 */
export function sparesToVerify(unverified: readonly Member[], counted: readonly string[]): Member[] {
  return unverified
    .filter((member) => canBeSpare(member) && !isBeingDeleted(member.machine) && !isCordonedByNoderoll(member.node))
    .filter((member) => isInService(member) || counted.includes(member.machine.id))
    .sort((a, b) => compareNames(a.machine.id, b.machine.id))
}

/** Returns the machines that their groups do not need. They serve the next old nodes as spares. */
export function surplusMachines(members: readonly Member[], { groups = {} }: ClusterRecord): Set<string> {
  const surplus = Object.entries(groups).flatMap(([id, group]) => {
    const inGroup = members.filter(({ machine }) => machine.group?.id === id)
    return surplusOf(group, inGroup).remove
  })
  return new Set(surplus.map(({ machine }) => machine.id))
}

/** False for a new machine that noderoll replaces again, and for one that another client has stopped or takes down. */
export function needsVerification(member: Member): boolean {
  const { machine, node } = member
  const isTakenDown = machine.power === 'stopped' || isBeingDeleted(machine) || node?.busyWith || node?.announcedBy
  const isCordoned = node?.unschedulable && !awaitsTestPod(node)
  return machine.group?.updatesBy === 'replace' && !isOld(member) && !isTakenDown && !isCordoned
}
