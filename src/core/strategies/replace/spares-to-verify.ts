import { isBeingDeleted, type Member } from '../../model.js'
import { compareNames } from '../../order.js'
import { isCordonedByNoderoll, isInService } from './replace-pool.js'

/**
 * Chooses the new machines that need their verification now. `counted` are those that were in service a moment ago:
 * the rollout relies on them, so they must not escape the verification by failing right before it. Machines that
 * still boot are for other old nodes.
 */
export function sparesToVerify(unverified: readonly Member[], counted: readonly string[]): Member[] {
  return unverified
    .filter(({ machine, node }) => !isBeingDeleted(machine) && !isCordonedByNoderoll(node))
    .filter((member) => isInService(member) || counted.includes(member.machine.id))
    .sort((a, b) => compareNames(a.machine.id, b.machine.id))
}
