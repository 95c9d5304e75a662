import type { How } from '../model/batch.ts'
import { stopsWholeHost } from '../model/machine.ts'
import { isMarked } from '../model/marks.ts'
import type { Member } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import { waitsForRole } from './role-order.ts'

/**
 * Only the last role of a host counts its Node. An earlier role gets the Node for its own change, so that noderoll
 * drains and verifies it. A broken Node stays with the last role, unless the earlier role updates its services.
 */
export function withSharedNode(member: Member, nodesOfHosts: ReadonlyMap<string, NodeRecord>): Member {
  const { machine, need } = member
  const node = nodesOfHosts.get(machine.name)
  if (member.node !== null || node === undefined || stopsWholeHost(need)) return member
  const isWell = node.ready === 'ready' && node.bootId !== null && !isMarked(node.marks)
  return machine.host?.updatesNode || isWell ? { ...member, node } : member
}

/** Leaves out the return of a Node while an earlier role of its host may have to repair it first. */
export function withoutEarlyReturns<T extends { readonly member: Member; readonly how: How }>(
  recovery: readonly T[],
  outOfDate: readonly T[],
): T[] {
  const repairs = [...recovery, ...outOfDate.filter(({ member }) => member.node !== null)]
  const isEarly = ({ member, how }: T): boolean =>
    how === 'return' &&
    member.node !== null &&
    isMarked(member.node.marks) &&
    repairs.some(
      ({ member: { machine } }) =>
        machine.name === member.machine.name && machine.host !== undefined && waitsForRole(member, machine.host.role),
    )
  return recovery.filter((work) => !isEarly(work))
}
