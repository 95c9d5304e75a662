import { CancellationScope } from '@temporalio/workflow'
import type { NodeJob } from '../../api/activities.ts'
import { failedOf } from '../../api/failures.ts'
import type { PowerState } from '../../core/model/machine.ts'
import { sayStep } from '../../core/model/progress.ts'
import { rulesOf } from '../../core/strategies/rules.ts'
import type { FailedStep } from '../outcome.ts'
import type { Rollout } from '../rollout.ts'
import { step } from '../steps.ts'

/** Cordons a node, and records its failure on the Node and in the result (K2). Returns the power of its machine. */
export async function markFailed(rollout: Rollout, job: NodeJob, failed: FailedStep): Promise<PowerState | null> {
  const { node, step: at, message } = failed
  rollout.fail({ ...failed, outcome: 'failed' })
  // Later rollouts need this annotation to know about the failure. So retry for a long time.
  const options = { summary: `${node}: ${sayStep(at)} failed`, budgetSeconds: rollout.spec.limits.releaseSeconds }
  try {
    const input = { ...job, step: at, reason: message }
    const { machine, power } = await CancellationScope.nonCancellable(() => step('failNode', options, input))
    const hasNode = job.node.node !== null || rulesOf(job.node).hasNode(job.node.type)
    rollout.fail({ ...failed, outcome: 'failed', machine, hasNode })
    return power
  } catch (error) {
    const why = failedOf(error, `writing the annotation noderoll.io/failure on ${node}`).message
    rollout.fail({ ...failed, message: `${message}; ${why}`, outcome: 'unmarked' })
    return null
  }
}
