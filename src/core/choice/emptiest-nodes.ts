import type { Member } from '../model/member.js'
import type { NodeRecord } from '../model/node.js'

/** In a larger pool, few pods move twice in any order. */
const MOST_NODES = 20
/** A smaller gain is not worth another order. */
const LEAST_SAVED_MOVES = 5

/**
 * Only the pods of a pool's first node must move twice, and an earlier rollout has left its last node nearly empty.
 * Returns that node of each pool, if it has one.
 */
export function emptiestNodes(due: readonly Member[], podsOn: (node: string) => number): string[] {
  return [...new Set(due.map(({ pool }) => pool))].flatMap((pool) => {
    const nodes = due.flatMap((member) => (member.pool === pool && member.node) || [])
    if (nodes.length > MOST_NODES) return []
    const [least, next] = nodes.map((node) => ({ node, pods: podsOn(node.name) })).sort((a, b) => a.pods - b.pods)
    if (least === undefined || next === undefined) return []
    const standsOut = least.pods + LEAST_SAVED_MOVES <= next.pods
    return standsOut && takesPodsOf(least.node, next.node) ? least.node.name : []
  })
}

/** A node that is empty because it accepts no pods would prove nothing. */
function takesPodsOf({ ready, unschedulable, taints }: NodeRecord, other: NodeRecord): boolean {
  return ready === 'ready' && !unschedulable && taints.every((taint) => other.taints.includes(taint))
}
