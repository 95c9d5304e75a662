import { ActivityFailure } from '@temporalio/common'
import { CancellationScope } from '@temporalio/workflow'
import { isDrained } from '../../core/choice/batch.js'
import { SLACK_SECONDS, step, timedStep } from '../steps.js'
import type { RollingNode } from './rolling-node.js'

/** Evicts the pods of a node (CKS-16). Does nothing if there is no Node, or if its pods can stay during the change. */
export async function drain(node: RollingNode, isRepeated = false): Promise<void> {
  const { job, rollout } = node
  if (!isDrained(job.node)) return
  const policy = node.drainPolicy
  const limitSeconds = Math.max(0, Math.min(policy.timeoutSeconds, node.secondsLeft))
  const options = { summary: `${node.name} (${job.node.why})`, budgetSeconds: limitSeconds + SLACK_SECONDS }
  const input = { ...job, policy, limitSeconds, ...(isRepeated ? { isRepeated } : {}) }
  const activity = policy.startFirst || policy.doNotDisrupt ? 'drainNodeGently' : 'drainNode'
  const { output, workedSeconds } = await rollout
    .whileAdmitted('takeDown', () => node.run('drain', timedStep(activity, options, input)))
    .catch(async (error: unknown) => {
      if (policy.startFirst) await reattachPods(node)
      throw error
    })
  node.secondsLeft -= workedSeconds
  rollout.control.warn(output.warnings ?? [])
  node.enter('drained')
}

/** Undoes `drain.startFirst`. If this fails, the final cleanup tries again and reports the pods that are left. */
async function reattachPods({ name, job, rollout }: RollingNode): Promise<void> {
  try {
    const { warnings } = await CancellationScope.nonCancellable(() => step('reattachPods', { summary: name }, job))
    rollout.control.warn(warnings)
  } catch (error) {
    if (!(error instanceof ActivityFailure)) throw error
  }
}
