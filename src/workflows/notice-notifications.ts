import type { Failed } from '../api/failures.ts'
import type { NoticeDrain, NoticeJob, NoticeResult } from '../api/notices.ts'
import type { Notification } from '../core/monitoring/notification.ts'
import { sayNames } from '../core/text/lists.ts'
import { notify } from './monitoring/notify.ts'

const DRAINS: Readonly<Partial<Record<NoticeDrain, string>>> = {
  drained: 'noderoll drained the node first',
  withdrawn: 'Azure cancelled or postponed the event',
  tooLate: 'The event had started before noderoll could drain the node',
}

const NODES: Readonly<Record<NoticeResult['node'], string>> = {
  inService: 'The node is in service',
  cordoned: 'The node stays cordoned for another reason',
  stopped: 'The machine is off. noderoll uncordons the node when it is healthy again',
  deleted: 'The node is deleted',
  unchanged: 'The node was not changed',
}

export function notifyOfStart(job: NoticeJob): Promise<void> {
  const { notBefore } = job.notice
  return send(job, 'started', 'is announced', [notBefore && `Azure waits until ${notBefore}`])
}

export function notifyOfFailure(job: NoticeJob, { type, message }: Failed): Promise<void> {
  return send(job, 'failed', 'needs attention', [`${type}: ${message}`])
}

/** Returns `result`. Sends nothing for the event of a rollout, which has its own notifications. */
export async function notifyOfEnd(job: NoticeJob, result: NoticeResult): Promise<NoticeResult> {
  const { drain, whyNotApproved, node, lost, warnings = [] } = result
  const lines = [
    DRAINS[drain],
    lost && `The event has cost the local data or the work of ${sayNames([...lost.data, ...lost.pods])}`,
    whyNotApproved && `noderoll did not approve the event: ${whyNotApproved}`,
    ...warnings,
    NODES[node],
  ]
  if (drain !== 'byRollout') await send(job, 'done', 'is over', lines)
  return result
}

function send(
  job: NoticeJob,
  event: Notification['event'],
  news: string,
  lines: readonly (string | null | undefined)[],
): Promise<void> {
  const { cluster } = job.target
  const title = `The ${job.notice.type} of ${job.nodeName} in ${cluster} ${news}`
  return notify(job.notify, { kind: 'notice', event, cluster, title, lines: lines.flatMap((line) => line || []) })
}
