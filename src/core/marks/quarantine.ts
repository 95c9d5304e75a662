import { withSpentClaims } from '../drain/claims.ts'
import { isSameRollout } from '../model/holder.ts'
import type { AttemptMark, QuarantineMark } from '../model/marks.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS, type NodeChange, type NodeRecord } from '../model/node.ts'
import { NOTHING_ADDED, priors } from './additions.ts'
import { attemptAnnotation, MARK_KEYS, ownCordonMark, quarantineAnnotation } from './marks.ts'
import { LONGEST_REASON, NOTHING, type Transition } from './transition.ts'

/** Puts a node of this batch in quarantine, because its drain cannot finish. The node stays cordoned. */
export function quarantine(node: NodeRecord, token: string, mark: QuarantineMark): Transition {
  const { attempt, acting, quarantine: found } = node.marks
  if (attempt?.token !== token)
    return { kind: 'refused', why: 'another client removed or replaced the annotation noderoll.io/attempt of the node' }
  if (acting?.token === token)
    return { kind: 'refused', why: `noderoll has already begun to ${acting.act} its machine` }
  const reason = mark.reason.slice(0, LONGEST_REASON)
  // If an earlier attempt already put the node in quarantine for this reason, keep the original time.
  const isRetry = found !== null && isSameRollout(found.rollout, mark.rollout) && found.reason === reason
  if (isRetry && node.unschedulable && !addsAnything(attempt)) return NOTHING
  const next = { ...mark, reason, at: isRetry ? found.at : mark.at }
  return { kind: 'change', change: quarantineChange(node, attempt, next) }
}

/** Returns the change that puts a node back in quarantine after an unfinished drain. Null if no change is needed. */
export function backToQuarantineChange(node: NodeRecord): NodeChange | null {
  const { attempt, quarantine: mark } = node.marks
  if (attempt === null || mark === null || !addsAnything(attempt)) return null
  return quarantineChange(node, attempt, mark)
}

/** Keeps the node cordoned. Load balancers may use it again, because its pods are still running. */
function quarantineChange(node: NodeRecord, attempt: AttemptMark, mark: QuarantineMark): NodeChange {
  const { labels, annotations } = priors(node, attempt.added)
  const marks = {
    ...withSpentClaims(node),
    ...ownCordonMark(node, attempt.bootId),
    [MARK_KEYS.attempt]: attemptAnnotation({ ...attempt, added: NOTHING_ADDED }),
    [MARK_KEYS.quarantine]: quarantineAnnotation(mark),
  }
  // The machine of a node with a notice still stops.
  const isOfNotice = EXCLUDE_FROM_LOAD_BALANCERS in (node.noticeMark?.added.labels ?? {})
  return { unschedulable: true, labels: isOfNotice ? {} : labels, annotations: { ...annotations, ...marks } }
}

export function addsAnything({ added }: AttemptMark): boolean {
  return Object.keys(added.labels).length + Object.keys(added.annotations).length > 0
}
