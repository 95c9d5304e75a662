import { isTooLateToDrain } from '../../core/notices/notice-drain.ts'
import { cordonForNotice, markedNotice } from '../../core/notices/notice-mark.ts'
import { currentNotice, isEvicted } from '../../core/notices/notice-state.ts'
import { defineStep } from '../run/define-step.ts'
import { warning } from '../run/node-events.ts'
import { changeAnnouncedNode, tellOfNotice } from './announced-node.ts'

/** Needs no Lease, because the platform does not wait for a paused rollout. */
export const cordonAnnouncedNode = defineStep<'cordonAnnouncedNode'>(
  { does: 'cordon an announced node of', refusedAs: 'NotAllowed' },
  async (job, step) => {
    const pods = await step.connections.cluster.podsOn(job.nodeName, step.attempt.signal)
    const node = await changeAnnouncedNode(step, job, (now) => {
      const notice = currentNotice(now, job.notice)
      return notice && cordonForNotice(now, notice, Date.now(), pods)
    })
    if (node === null) return 'tooLate'
    const notice = currentNotice(node, job.notice)
    if (markedNotice(node, job.notice.id)?.isOfRollout) return 'byRollout'
    if (notice === null) return 'withdrawn'
    void tellOfNotice(step, job, warning('NoderollNotice', 'Cordoned, because Azure interrupts the machine'))
    return isTooLateToDrain(notice) || isEvicted(node) ? 'tooLate' : 'cordoned'
  },
)
