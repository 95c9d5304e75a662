import type { StateNow } from '../../core/model/applications.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { downIn, runningNodes, stateNow } from '../../core/outages/state-now.ts'
import { PortError } from '../../ports/errors.ts'
import { inTime } from '../run/attempt.ts'
import type { Step } from '../run/define-step.ts'
import type { ClusterFacts } from './facts.ts'

/** In a larger cluster, only the controllers count. */
const MOST_PODS = 10_000
const LONGEST_SECONDS = 15

/** Reads what is down, for a command that has no watch of the pods. `old` was down before the last change. */
export async function readStateNow(
  step: Step,
  facts: ClusterFacts,
  old: readonly WorkloadId[] = [],
): Promise<StateNow> {
  const { cluster } = step.connections
  const tooLate = (): Error => new PortError('unreachable', 'the workloads of the cluster did not arrive in time')
  try {
    return await inTime(step.attempt, LONGEST_SECONDS, tooLate, async ({ signal }) => {
      const listed = await cluster.allWorkloads(signal)
      if (listed === 'forbidden') return {}
      const pods: PodRecord[] = []
      const isSmall = listed.reduce((sum, { wanted }) => sum + wanted, 0) < MOST_PODS
      const search = { namespace: null, selector: null, mostPods: MOST_PODS }
      const isWhole = isSmall && (await cluster.searchPods(search, (pod) => pods.push(pod), signal))
      const suspects = listed.filter(({ ready }) => isWhole || ready === 0)
      const down = downIn({ listed: suspects, pods, running: runningNodes(facts.nodes, facts.members) })
      return stateNow(down, (id) => !old.includes(id), isWhole)
    })
  } catch (error) {
    if (!(error instanceof PortError)) throw error
    return {}
  }
}
