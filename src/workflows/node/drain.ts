import { isDrained } from '../../core/batch.js'
import { SLACK_SECONDS, timedStep } from '../steps.js'
import type { RollingNode } from './rolling-node.js'

/** Evicts the pods of a node (CKS-16). Does nothing if there is no Node, or if its pods can stay during the change. */
export async function drain(node: RollingNode, isRepeated = false): Promise<void> {
  const { job, rollout } = node
  if (!isDrained(job.node)) return
  const { drain: policy } = rollout.spec
  const limitSeconds = Math.max(0, Math.min(policy.timeoutSeconds, node.secondsLeft))
  const options = { summary: `${node.name} (${job.node.why})`, budgetSeconds: limitSeconds + SLACK_SECONDS }
  const input = { ...job, policy, limitSeconds, ...(isRepeated ? { isRepeated } : {}) }
  const { output, workedSeconds } = await rollout.whileAdmitted('takeDown', () =>
    node.run('drain', timedStep('drainNode', options, input)),
  )
  node.secondsLeft -= workedSeconds
  rollout.control.warn(output.warnings ?? [])
  node.enter('drained')
}
