/** The Node condition in which the agent reports the notices of its machine. */
export const NOTICE_CONDITION = 'NoderollNotice'
/** The annotation in which the workers record their cordon and their approvals. */
export const NOTICE_MARK = 'noderoll.io/notice'

/** A notice is due this long before its event: Azure's usual 15 minutes, and one more for clocks that differ. */
export const LEAD_SECONDS = 16 * 60
export const MOST_NOTICES = 20
/** Ids and types become part of workflow ids and messages. */
export const NOTICE_WORD = /^[\w-]{1,64}$/

/** The platform's announcement that it will interrupt a machine. */
export interface Notice {
  readonly id: string
  /** Azure's `EventType`. Azure can add new types. */
  readonly type: string
  readonly phase: 'later' | 'due' | 'started'
  /** The time from which the platform needs no approval. Null if the event has started or names no time. */
  readonly notBefore: string | null
  /** True if the event also affects other machines. One approval would start it for all of them. */
  readonly isShared: boolean
}

export function removesMachine({ type }: Pick<Notice, 'type'>): boolean {
  return type === 'Terminate' || type === 'Preempt'
}

/** False for a `Freeze`, which is a pause of seconds, and for unknown types. */
export function needsDrain(notice: Pick<Notice, 'type'>): boolean {
  return removesMachine(notice) || notice.type === 'Reboot' || notice.type === 'Redeploy'
}

export function takesNodeDown(notice: Notice): boolean {
  return needsDrain(notice) && notice.phase !== 'later'
}

/** A notice that a workflow has begun to work on. */
export interface MarkedNotice extends Pick<Notice, 'id' | 'type'> {
  /** The agent may approve the event until this time. Missing until the node is drained. */
  readonly approvedUntil?: string | undefined
  /** True if a rollout has caused the event. That rollout also verifies and uncordons the node. */
  readonly isOfRollout?: boolean | undefined
}

/** Decides whether the agent may let an event start early. */
export function mayApprove(
  notice: Notice,
  marked: readonly MarkedNotice[],
  isCordoned: boolean,
  nowMs: number,
): boolean {
  const until = marked.find(({ id }) => id === notice.id)?.approvedUntil ?? ''
  return isCordoned && needsDrain(notice) && notice.phase === 'due' && !notice.isShared && nowMs < Date.parse(until)
}
