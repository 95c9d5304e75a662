import { LONGEST_EVENT_SECONDS, type NoticeEnd } from '../../api/notices.ts'
import { isEvicted, whyNotOver } from '../../core/notices/notice-state.ts'
import { defineStep } from '../run/define-step.ts'
import { timeLimit, waitFor } from '../run/wait.ts'
import { announcedNode } from './announced-node.ts'

/** The agent's report ends an event, or a Spot eviction. The boot id proves nothing: a `Reboot` can be only a pause. */
export const awaitNoticeEnd = defineStep<'awaitNoticeEnd'>(
  { does: 'wait for an announced node of', refusedAs: 'NotAllowed' },
  (job, step) =>
    waitFor<NoticeEnd>(step.attempt, {
      watch: (wake) => [step.connections.cluster.watchNode(job.nodeName, wake)],
      limit: timeLimit(LONGEST_EVENT_SECONDS, 'fixed', 'VerifyFailed', `the agent on ${job.nodeName} reported no end`),
      look: async () => {
        const node = await announcedNode(step, job)
        if (node === null) return { done: 'deleted' }
        if (isEvicted(node)) return { done: 'stopped' }
        const again = node.notices?.find(({ id, phase }) => id === job.notice.id && phase === 'due')
        if (job.wasWithdrawn && again !== undefined) return { done: again }
        const why = whyNotOver(node)
        return why.length === 0 ? { done: 'over' } : { why }
      },
    }),
)
