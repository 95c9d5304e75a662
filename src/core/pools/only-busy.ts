import { isBeingDeleted } from '../model/machine.ts'
import { isMarked } from '../model/marks.ts'
import type { Member } from '../model/member.ts'
import { isUnavailable } from './budget.ts'

/** True if a machine has an operation of another client, such as a backup, while its node works. */
export function isOnlyBusy(member: Member): boolean {
  const { machine, node } = member
  if (node === null) return false
  // The operation of a host is an unfinished update.
  const isBusy = machine.operation !== null && machine.host === undefined && !isBeingDeleted(machine)
  const isUnfinished = member.isBroken === true || isMarked(node.marks)
  return isBusy && !isUnfinished && !isUnavailable(member)
}
