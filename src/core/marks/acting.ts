import { isExcluded } from '../drain/routes.ts'
import type { BatchJob } from '../model/batch.ts'
import { isSameRollout } from '../model/holder.ts'
import { isMarked } from '../model/marks.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS, type NodeRecord } from '../model/node.ts'
import { rulesOf } from '../strategies/rules.ts'
import { EXCLUDED } from './exclusion.ts'
import { actingAnnotation, attemptAnnotation, MARK_KEYS } from './marks.ts'
import { NOTHING, ownMark, type Transition, type Writer } from './transition.ts'

/** Writes `noderoll.io/acting` and the current boot id right before the stop, to detect a restart later (CKS-21). */
export function writeActing(
  node: NodeRecord,
  job: BatchJob,
  { rollout, at }: Pick<Writer, 'rollout' | 'at'>,
  isDrained: boolean,
): Transition | { readonly kind: 'notDrained'; readonly why: string } {
  const { bootId, marks } = node
  const { token } = job
  const mark = ownMark(node, job)
  if ('kind' in mark) return mark
  if (marks.acting?.token === token) return NOTHING
  if (isDrained && !node.unschedulable)
    return { kind: 'notDrained', why: `node ${node.name} was uncordoned after its drain` }
  if (job.node.how === 'roll' && bootId !== job.baseline.bootId) {
    const why = `node ${node.name} rebooted after noderoll cordoned it; start the rollout again`
    return { kind: 'refused', why }
  }
  const annotations: Record<string, string | null> = {
    [MARK_KEYS.acting]: actingAnnotation({ act: rulesOf(job.node).act, at, rollout, token }),
  }
  // The node is drained now, so the reason for its quarantine no longer exists.
  if (marks.quarantine !== null) annotations[MARK_KEYS.quarantine] = null
  if (bootId !== null) {
    annotations[MARK_KEYS.attempt] = attemptAnnotation({ ...mark, bootId })
    if (marks.bootId !== null) annotations[MARK_KEYS.bootId] = bootId
  }
  // A node whose pods keep running stays in its load balancers. Each other node leaves them now at the latest.
  const leaves = !job.node.keepsPods && !isExcluded(node) && EXCLUDE_FROM_LOAD_BALANCERS in mark.added.labels
  return { kind: 'change', change: { annotations, ...(leaves && { labels: EXCLUDED }) } }
}

/** Removes `noderoll.io/acting` after the provider refused the stop, so that noderoll can restore the node (K1). */
export function removeActing(node: NodeRecord, token: string): Transition {
  if (node.marks.acting?.token !== token) return NOTHING
  return { kind: 'change', change: { annotations: { [MARK_KEYS.acting]: null } } }
}

/** After a workflow reset, the new run takes over the node from the earlier run (CKS-24). */
export function adopt(node: NodeRecord, job: BatchJob, run: string): Transition {
  const mark = ownMark(node, job)
  if ('kind' in mark) return mark
  if (mark.run === run) return NOTHING
  const annotations = { [MARK_KEYS.attempt]: attemptAnnotation({ ...mark, run }) }
  return { kind: 'change', change: { annotations } }
}

/** True if this batch may have changed the node before a workflow reset. The caller must then check the machine. */
export function mayBeDone({ bootId, marks }: NodeRecord, { node, baseline, token }: BatchJob): boolean {
  const hasRebooted = bootId !== null && baseline.bootId !== null && bootId !== baseline.bootId
  return hasRebooted && ((marks.acting?.token === token && rulesOf(node).showsChange) || !isMarked(marks))
}

/** True if this rollout has begun to change the machine of the node, and has not failed there. */
export function isInProgress(node: NodeRecord | null, rollout: string): boolean {
  return isSameRollout(node?.marks.acting?.rollout ?? null, rollout) && node?.marks.failure === null
}
