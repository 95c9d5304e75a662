import { blamesChange } from '../model/applications.ts'
import type { Change } from '../model/change.ts'
import { isMarked } from '../model/marks.ts'
import type { NodeRecord } from '../model/node.ts'
import type { ChangedNode } from './changed-nodes.ts'

/** Returns the changed nodes of a change that has broken workloads, if another client keeps all pods away from them. */
export function cordonsThatHideFailure(changes: readonly Change[], changed: readonly ChangedNode[]): NodeRecord[] {
  return changes.flatMap(({ pool, failure, failedPods, isUndone, provenAt }) => {
    const hasBrokenPods =
      failure?.type === 'WorkloadsUnhealthy' || (provenAt === null && failedPods?.some(blamesChange))
    if (!hasBrokenPods || isUndone) return []
    const nodes = changed.flatMap(({ member }) => (member.pool === pool ? (member.node ?? []) : []))
    return nodes.every(({ unschedulable, marks }) => unschedulable && !isMarked(marks)) ? nodes : []
  })
}
