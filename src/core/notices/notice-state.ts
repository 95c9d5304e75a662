import type { NodeRecord } from '../model/node.ts'
import { NOTICE_CONDITION, type Notice, needsDrain, takesNodeDown } from '../model/notice.ts'
import { markedNotice } from './notice-mark.ts'

/** Returns a notice as the agent reports it now. Null if its event has ended, is cancelled or is postponed. */
export function currentNotice({ notices }: NodeRecord, known: Notice): Notice | null {
  // A missing or unreadable condition does not end an event.
  if (notices === undefined) return known
  return notices.find(({ id, phase }) => id === known.id && phase !== 'later') ?? null
}

/** True if a Spot eviction has switched the machine off. Its agent reports no end until the machine starts again. */
export function isEvicted({ notices, ready }: NodeRecord): boolean {
  return ready === 'unknown' && (notices ?? []).some((one) => one.type === 'Preempt' && takesNodeDown(one))
}

/** Returns why the platform may still interrupt the node. */
export function whyNotOver({ notices }: NodeRecord): string[] {
  if (notices === undefined) return [`the condition ${NOTICE_CONDITION} is missing or not valid; check the agent`]
  return notices
    .filter(takesNodeDown)
    .map(({ type, phase }) => `the ${type} ${phase === 'due' ? 'has not started yet' : 'is in progress'}`)
}

/** The state of the newest workflow of a notice. `broken` means failed, cancelled or terminated. */
export type LastRun = 'none' | 'running' | 'completed' | 'broken'

export interface NoticeWork {
  readonly notice: Notice
  /** True if the event is over, and only the node's return to service is left. */
  readonly isCleanup: boolean
}

/** Returns the notices of a node that may need a workflow. */
export function noticeWork(node: NodeRecord): NoticeWork[] {
  const open = (node.notices ?? []).filter(({ phase }) => phase !== 'later')
  const mayReturn = node.noticeMark !== undefined && node.ready === 'ready' && whyNotOver(node).length === 0
  const left = (mayReturn ? node.noticeMark.notices : []).map(
    ({ id, type }): Notice => ({ id, type, phase: 'started', notBefore: null, isShared: false }),
  )
  return [
    ...open.map((notice) => ({ notice, isCleanup: false })),
    ...left.map((notice) => ({ notice, isCleanup: true })),
  ]
}

export function needsRun({ notice, isCleanup }: NoticeWork, last: LastRun): boolean {
  if (last === 'running') return false
  // A workflow that drains completes only after its notice has gone. So this is a postponed event that is due again.
  // Only the notice of a Spot eviction outlasts its workflow, and Azure never postpones an eviction.
  return last === 'none' || isCleanup || (last === 'completed' && needsDrain(notice) && notice.type !== 'Preempt')
}

/** Names the notice because of which a rollout counts the node as down, or returns null. */
export function sayAnnounced(node: NodeRecord): string | null {
  // Nothing more will happen to this machine, so a rollout treats it like any other that is off.
  if (isEvicted(node)) return null
  const notice = node.notices?.find((one) => takesNodeDown(one) && !markedNotice(node, one.id)?.isOfRollout)
  return notice === undefined ? null : `Azure (${notice.type}, condition ${NOTICE_CONDITION})`
}
