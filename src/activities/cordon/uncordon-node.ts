import { failure } from '../../api/failures.ts'
import type { Uncordoned, UncordonJob } from '../../api/verify-activities.ts'
import { returnToService } from '../../core/marks/outcome.ts'
import { changeNode, unlessRefused } from '../node/change-node.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { normal } from '../run/node-events.ts'

/** Returns a verified node to service. A node that was cordoned before the rollout stays cordoned (K3). */
export const uncordonNode = defineStep<'uncordonNode'>(
  { does: 'uncordon', refusedAs: 'VerifyFailed', logAs: 'uncordon', events: { failedAs: 'NoderollVerifyFailed' } },
  uncordon,
)

async function uncordon(job: UncordonJob, step: Step): Promise<Uncordoned> {
  const { name, bootId, labels } = job.verified
  const changed = await changeNode(step, name, (now) =>
    unlessRefused(returnToService(now, job, bootId, job.startupTaints, labels)),
  )
  if (changed === null) throw failure('VerifyFailed', 'the Node was deleted after it passed all checks')
  const { node, decision } = changed
  if (decision.kind === 'notReady') return { kind: 'changed' }
  const why = node.noticeMark ? 'because Azure has announced an event' : 'as it was before the rollout'
  const end = node.unschedulable ? `The node stays cordoned, ${why}` : 'Uncordoned the node'
  if (decision.kind === 'change') step.tell(node, normal('NoderollGivenBack', end))
  return { kind: 'done', ...(node.unschedulable && { staysCordoned: `${name} stays cordoned, ${why}` }) }
}
