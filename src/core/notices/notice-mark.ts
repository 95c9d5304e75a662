import { withoutClaims } from '../drain/claims.ts'
import { additions, NOTHING_ADDED, priors } from '../marks/additions.ts'
import { attemptAnnotation, MARK_KEYS } from '../marks/marks.ts'
import { addsAnything } from '../marks/quarantine.ts'
import { baselineBootId, isMarked } from '../model/marks.ts'
import type { NodeChange, NodeRecord } from '../model/node.ts'
import { LEAD_SECONDS, type MarkedNotice, type Notice, removesMachine } from '../model/notice.ts'
import type { PodRecord } from '../model/pods.ts'
import { lastingDevicesIn } from '../model/resources.ts'
import { oldDamageOf } from '../offer/offer-of-node.ts'
import { bothAdded, noticeAnnotation } from './hand-over.ts'
import { drainEndsAtMs, isImminent } from './notice-drain.ts'

export function markedNotice({ noticeMark }: NodeRecord, id: string): MarkedNotice | undefined {
  return noticeMark?.notices.find((one) => one.id === id)
}

/** Cordons a node for a notice. Approves the event in the same patch if a rollout has caused it. */
export function cordonForNotice(
  node: NodeRecord,
  notice: Notice,
  nowMs: number,
  pods: readonly PodRecord[] = [],
): NodeChange | null {
  const { noticeMark: earlier, unschedulable } = node
  const { id, type } = notice
  if (unschedulable && markedNotice(node, id) !== undefined) return null
  const isOfRollout = isCausedByRollout(node, notice, nowMs)
  const approvedUntil = new Date(nowMs + LEAD_SECONDS * 1000).toISOString()
  const others = (earlier?.notices ?? [])
    .filter((one) => one.id !== id)
    // Pods may have arrived while the node was schedulable.
    .map((one) => (unschedulable ? one : { ...one, approvedUntil: undefined }))
  const { added, values } = additions(node, earlier?.added ?? null)
  const mark = noticeAnnotation({
    notices: [...others, isOfRollout ? { id, type, isOfRollout, approvedUntil } : { id, type }],
    ownsCordon: !unschedulable || earlier?.ownsCordon === true,
    taints: earlier?.taints ?? node.taints,
    resources: earlier === undefined ? lastingDevicesIn(node.allocatable) : earlier.resources,
    broken: (earlier ?? oldDamageOf(node, pods)).broken,
    added,
  })
  // If there is time, the drain decides when the node leaves its load balancers.
  const leavesNow =
    isOfRollout || notice.phase === 'started' || isImminent((drainEndsAtMs(notice, nowMs) - nowMs) / 1000, 0)
  return {
    unschedulable: true,
    labels: leavesNow ? values.labels : {},
    annotations: { ...values.annotations, ...mark },
  }
}

/** A rollout writes `noderoll.io/acting` right after it has found the node empty. An old annotation proves nothing. */
function isCausedByRollout({ marks, unschedulable }: NodeRecord, notice: Notice, nowMs: number): boolean {
  const { acting, failure } = marks
  if (acting === null || failure !== null || !unschedulable) return false
  const isRecent = nowMs - Date.parse(acting.at) < LEAD_SECONDS * 1000
  return isRecent && acting.act === (removesMachine(notice) ? 'delete' : 'reimage')
}

/** Lets the agent approve the event. Null if the node has lost its cordon or its annotation since the drain. */
export function approvalChange(node: NodeRecord, id: string, approvedUntil: string): NodeChange | null {
  const { noticeMark } = node
  if (noticeMark === undefined || !node.unschedulable || markedNotice(node, id) === undefined) return null
  const notices = noticeMark.notices.map((one) => (one.id === id ? { ...one, approvedUntil } : one))
  return { annotations: noticeAnnotation({ ...noticeMark, notices }) }
}

/** Removes a notice from a node. The last notice uncordons the node, or passes its cordon to a rollout. */
export function endNoticeChange(node: NodeRecord, id: string): NodeChange | null {
  const { noticeMark, marks } = node
  if (noticeMark === undefined || markedNotice(node, id) === undefined) return null
  const notices = noticeMark.notices.filter((one) => one.id !== id)
  if (notices.length > 0) return { annotations: noticeAnnotation({ ...noticeMark, notices }) }
  // No rollout works on a node that rests in quarantine, and its pods must be reachable again.
  const isResting = marks.quarantine !== null && marks.attempt !== null && !addsAnything(marks.attempt)
  const attempt = isResting ? null : marks.attempt
  const { labels, annotations: restored } = attempt === null ? priors(node, noticeMark.added) : NOTHING_ADDED
  const annotations = { ...restored, ...noticeAnnotation(null), ...(!isMarked(marks) && withoutClaims(node)) }
  if (!isMarked(marks)) return { labels, annotations, ...(noticeMark.ownsCordon && { unschedulable: false }) }
  if (attempt !== null)
    annotations[MARK_KEYS.attempt] = attemptAnnotation({
      ...attempt,
      added: bothAdded(attempt.added, noticeMark.added),
    })
  if (noticeMark.ownsCordon) annotations[MARK_KEYS.bootId] = baselineBootId(marks) ?? 'none'
  return { labels, annotations }
}
