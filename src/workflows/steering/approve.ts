import { setHandler } from '@temporalio/workflow'
import { failure } from '../../api/failures.ts'
import { type ApproveRequest, approveUpdate } from '../../api/steering.ts'
import { whyNotApprovable } from '../../core/admission/approval.ts'
import type { Approval } from '../../core/model/steering-state.ts'
import type { RolloutState } from '../state/rollout-state.ts'

export function handleApprovals({ steering, requests, display }: RolloutState): void {
  const approve = ({ stage, by }: ApproveRequest): Approval => {
    const earlier = steering.state.approvals.find((one) => one.stage === stage)
    const approval = earlier ?? { stage, by, at: new Date().toISOString() }
    steering.approve(approval)
    return approval
  }
  setHandler(approveUpdate, approve, {
    description: 'Let the waiting stage begin: {"stage": "ID", "by": "NAME"}. The current details show the id',
    validator: (request) => {
      const isEnding = requests.cancel.kind !== 'no' || display.phase === 'releasing' || display.phase === 'ended'
      const why = isEnding
        ? 'the rollout is ending; start it again'
        : whyNotApprovable(steering.state, request, Date.now())
      if (why !== null) throw failure('InvalidSpec', why)
    },
  })
}
