import { endNoticeChange, markedNotice } from '../../core/notices/notice-mark.ts'
import { needsVerification, whyNotFitAgain } from '../../core/notices/notice-return.ts'
import { whyNotOver } from '../../core/notices/notice-state.ts'
import { defineStep } from '../run/define-step.ts'
import { normal } from '../run/node-events.ts'
import { changeAnnouncedNode, tellOfNotice } from './announced-node.ts'

/** Removes the notice from a verified node. Uncordons the node only if the cordon belongs to this notice alone. */
export const uncordonAnnouncedNode = defineStep<'uncordonAnnouncedNode'>(
  { does: 'uncordon an announced node of', refusedAs: 'NotAllowed' },
  async (job, step) => {
    const { id } = job.notice
    const node = await changeAnnouncedNode(step, job, (now) => {
      const why = [...whyNotOver(now), ...whyNotFitAgain(now, job.limits.startupTaints)]
      return needsVerification(now, id) && why.length > 0 ? null : endNoticeChange(now, id)
    })
    if (node === null) return 'deleted'
    if (markedNotice(node, id) !== undefined) return 'changed'
    const end = node.unschedulable ? 'stays cordoned for another reason' : 'is in service'
    await tellOfNotice(step, job, normal('NoderollNoticeEnded', `The event is over, and the node ${end}`))
    return node.unschedulable ? 'cordoned' : 'inService'
  },
)
