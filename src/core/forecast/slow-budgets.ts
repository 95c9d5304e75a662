import { attention, type Finding } from '../findings/finding.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import { sayTimeSpan } from '../time/time-span.ts'
import { type Guards, limitOf } from '../workloads/limit.ts'
import { isServing } from '../workloads/pod-health.ts'
import { belongsToNode } from '../workloads/room.ts'
import { byWorkload, DEFAULT_POLICY } from '../workloads/workload.ts'

/** The estimate of a plan is rough itself, so a smaller difference is no news. */
const MUCH_LONGER = 1.25
const MOST_NAMED = 3

/** Names the workloads whose budgets let their pods move so slowly that they set the duration of the rollout. */
export function slowBudgets(drained: readonly PodRecord[], guards: Guards, expectedSeconds: number): Finding[] {
  const moving = drained.filter((pod) => isServing(pod) && !belongsToNode(pod))
  const paces = [...byWorkload(moving)].flatMap(([id, pods]) => {
    const { budget, atOnce } = limitOf(pods, guards)
    const [allowed, startSeconds] = [atOnce(pods.length), startSecondsOf(pods)]
    if (budget === undefined || allowed < 1 || startSeconds === null) return []
    const pace = `disruption budget ${podName(budget)} lets ${allowed} of its ${pods.length} pods move at a time, and each needs about ${sayTimeSpan(startSeconds)} to start`
    return { id, pace, seconds: Math.ceil(pods.length / allowed) * startSeconds }
  })
  const slowest = paces
    .filter(({ seconds }) => seconds > MUCH_LONGER * expectedSeconds)
    .sort((a, b) => b.seconds - a.seconds)
  return slowest
    .slice(0, MOST_NAMED)
    .map(({ id, pace, seconds }) =>
      attention('slowBudget', id, `${id} makes this job take at least ${sayTimeSpan(seconds)}: ${pace}`),
    )
}

/** A restart or a failed probe makes a start look longer. So this takes the shortest, and none beyond the default limit. */
function startSecondsOf(pods: readonly PodRecord[]): number | null {
  const shortest = Math.min(
    ...pods.map(({ ageSeconds, readySeconds }) => (ageSeconds ?? Infinity) - (readySeconds ?? -Infinity)),
  )
  return shortest <= DEFAULT_POLICY.timeoutSeconds ? shortest : null
}
