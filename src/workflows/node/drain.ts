import { ActivityFailure } from '@temporalio/common'
import { CancellationScope } from '@temporalio/workflow'
import type { Drained, RolloutActivities } from '../../api/activities.js'
import { isDrained } from '../../core/choice/batch.js'
import type { Pace } from '../../core/drain/pace.js'
import { workloadPolicy } from '../../core/workloads/workload.js'
import { SLACK_SECONDS, step, timedStep } from '../steps.js'
import type { RollingNode } from './rolling-node.js'

type DrainJob = Parameters<RolloutActivities['drainNode']>[0]

/** Evicts the pods of a node (CKS-16). Does nothing if there is no Node, or if its pods can stay during the change. */
export async function drain(node: RollingNode, isRepeated = false): Promise<void> {
  try {
    await evictPods(node, isRepeated)
  } catch (error) {
    await reattachPods(node)
    throw error
  }
}

/** After a failure, the caller must call `reattachPods`. */
export async function evictPods(node: RollingNode, isRepeated = false): Promise<void> {
  const { job, drainPolicy: policy } = node
  if (!isDrained(job.node)) return
  const limitSeconds = Math.max(0, Math.min(policy.timeoutSeconds, node.secondsLeft))
  const pace = paceOf(node, node.areWorkloadsChecked && !isRepeated ? 'checked' : 'unchecked')
  const input: DrainJob = { ...job, policy, limitSeconds, ...(pace && { pace }), ...(isRepeated && { isRepeated }) }
  let round = await evictRound(node, input)
  // A slow pace is no fault. The time limits start again for as long as successors become available.
  while (round.output.isUnfinished && pace !== undefined) {
    const settled = { ...policy, loadBalancerSettleSeconds: 0 }
    round = await evictRound(node, { ...input, policy: settled, pace: { ...pace, start: 'continued' } })
  }
  node.spend(round.workedSeconds)
  node.enter('drained')
}

function paceOf({ name, rollout: { spec, workloads } }: RollingNode, start: Pace['start']): Pace | undefined {
  if (!workloads.isOn) return undefined
  return { policy: workloadPolicy(spec), baselines: workloads.evictedFrom(name), sinceMs: Date.now(), start }
}

async function evictRound(node: RollingNode, input: DrainJob): Promise<{ output: Drained; workedSeconds: number }> {
  const { job, rollout } = node
  const { policy, limitSeconds } = input
  const options = { summary: `${node.name} (${job.node.why})`, budgetSeconds: limitSeconds + SLACK_SECONDS }
  const activity = activityFor(policy)
  const round = await rollout.whileAdmitted('takeDown', () => node.run('drain', timedStep(activity, options, input)))
  rollout.display.drained(round.output)
  return round
}

/** An older worker fails an activity that it does not know. So it cannot ignore a newer field of the policy. */
function activityFor({
  startFirst,
  doNotDisrupt,
}: DrainJob['policy']): 'drainNode' | 'drainNodeGently' | 'drainNodeWithoutOutage' {
  if (startFirst === 'auto') return 'drainNodeWithoutOutage'
  return startFirst || doNotDisrupt ? 'drainNodeGently' : 'drainNode'
}

/** Undoes `drain.startFirst`. If this fails, the final cleanup tries again and reports the pods that are left. */
export async function reattachPods({ name, job, rollout, drainPolicy }: RollingNode): Promise<void> {
  if (!drainPolicy.startFirst) return
  try {
    const { warnings } = await CancellationScope.nonCancellable(() => step('reattachPods', { summary: name }, job))
    rollout.display.warn(warnings)
  } catch (error) {
    if (!(error instanceof ActivityFailure)) throw error
  }
}
