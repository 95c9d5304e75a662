import { setHandler } from '@temporalio/workflow'
import { failure } from '../../api/failures.js'
import { type ApproveRequest, approveUpdate } from '../../api/steering.js'
import { whyNotApprovable, withApproval } from '../../core/admission/approval.js'
import type { Approval } from '../../core/steering/state.js'
import type { Control } from '../control.js'

export function handleApprovals(control: Control): void {
  const approve = ({ stage, by }: ApproveRequest): Approval => {
    const earlier = control.steering.approvals.find((one) => one.stage === stage)
    const approval = earlier ?? { stage, by, at: new Date().toISOString() }
    control.steering = withApproval(control.steering, approval)
    return approval
  }
  setHandler(approveUpdate, approve, {
    description: 'Let the waiting stage begin: {"stage": "ID", "by": "NAME"}. The current details show the id',
    validator: (request) => {
      const isEnding = control.cancel.kind !== 'no' || control.phase === 'releasing' || control.phase === 'ended'
      const why = isEnding
        ? 'the rollout is ending; start it again'
        : whyNotApprovable(control.steering, request, Date.now())
      if (why !== null) throw failure('InvalidSpec', why)
    },
  })
}
