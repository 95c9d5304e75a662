import { compareNames } from '../../cluster/order.ts'
import { type Member, nameOf } from '../../model/member.ts'
import type { GroupRecord } from '../../model/record.ts'
import { sayNames } from '../../text/lists.ts'
import { isCordonedByNoderoll, isInService } from './replace-pool.ts'

export interface Surplus {
  /** Surplus machines that noderoll may delete. The caller must first check that they run no pods (VMSS-06). */
  readonly remove: readonly Member[]
  /** Why noderoll does not delete the other surplus machines. Null if there are no others. */
  readonly left: string | null
}

/**
 * Finds the surplus machines of a group at the end of a rollout (VMSS-08). `members` are all machines of the group.
 * Call this only if no replacement is in progress and `nextCapacity` has returned `enough`.
 */
export function surplusOf({ wanted, machines }: GroupRecord, members: readonly Member[]): Surplus {
  // Keep one surplus machine for each cordoned node, because a cordoned node accepts no new pods.
  const cordoned = members.filter(({ node }) => isCordonedByNoderoll(node))
  const surplus = Math.max(0, members.length - wanted)
  const added = members
    .filter((member) => !machines.includes(member.machine.id) && !cordoned.includes(member))
    .sort((a, b) => Number(isInService(a)) - Number(isInService(b)) || compareNames(b.machine.id, a.machine.id))
  const remove = added.slice(0, Math.max(0, surplus - cordoned.length))
  const left = surplus - remove.length
  if (left === 0) return { remove, left: null }
  const more = `the group has ${left} more ${left === 1 ? 'machine' : 'machines'} than the ${wanted} that it needs`
  const why =
    cordoned.length > 0
      ? `these nodes stay cordoned: ${sayNames(cordoned.map(nameOf))}`
      : 'noderoll deletes no machine that existed before the rollout'
  return { remove, left: `${more}, because ${why}` }
}
