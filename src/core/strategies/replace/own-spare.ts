import type { SpareTurn } from '../../groups/new-node.ts'
import { isBeingDeleted } from '../../model/machine.ts'
import type { Member } from '../../model/member.ts'
import type { GroupRecord } from '../../model/record.ts'
import { canBeSpare, isCordonedByNoderoll, isInService, isOld } from './replace-pool.ts'

/** Returns the ids of the new machines of a group that are in service, and that no old node has taken. */
export function openSpares(members: readonly Member[], record: GroupRecord | undefined, turn: SpareTurn): string[] {
  const open = record === undefined ? [] : untaken(members, record, turn)
  return open.filter((member) => isInService(member) && canBeSpare(member)).map(({ machine }) => machine.id)
}

/**
 * True if an old node needs no new node of its own: none is on its way, or the group is whole without it. The group
 * must already have the right capacity. `leaving` are the ids of the old machines in progress.
 */
export function needsNoSpare(
  members: readonly Member[],
  record: GroupRecord,
  turn: SpareTurn,
  leaving: readonly string[],
): boolean {
  const staying = members.filter(({ machine }) => !leaving.includes(machine.id) && !isBeingDeleted(machine))
  const awaited = untaken(staying, record, turn).filter(
    (member) => !isInService(member) && !isOld(member) && !isCordonedByNoderoll(member.node),
  )
  return awaited.length === 0 || staying.length - awaited.length >= record.wanted
}

function untaken(members: readonly Member[], { machines }: GroupRecord, { taken }: SpareTurn): Member[] {
  return members.filter(({ machine: { id } }) => !machines.includes(id) && !taken.includes(id))
}
