import { planRollout } from '../../core/choice/plan.js'
import type { RolloutFacts } from '../../core/choice/work.js'
import { type Finding, impact } from '../../core/findings/finding.js'
import { START_POSITION, takesDown } from '../../core/model/batch.js'
import { type PodRecord, podName } from '../../core/model/pods.js'
import { ListedPods, type PodLookup } from '../../core/workloads/pod-lookup.js'
import { workloadOf } from '../../core/workloads/workload.js'
import { volumeReader } from '../cluster/read-volumes.js'
import type { Step } from '../run/define-step.js'

/** Limits the time and the memory that a plan needs. */
const MOST_PODS = 20_000

export interface PlanPods {
  readonly pods: readonly PodRecord[]
  readonly lookup: PodLookup
  readonly notes: readonly Finding[]
  readonly unchecked: readonly Finding[]
}

/** Lists the pods of the cluster with their volumes, unless the plan takes no node down. */
export async function readPlanPods(step: Step, facts: RolloutFacts): Promise<PlanPods> {
  const isNeeded = planRollout(facts, START_POSITION).groups.some(({ works }) => works.some(takesDown))
  const { pods: listed, notes } = isNeeded ? await readPods(step) : { pods: [], notes: [] }
  const volumes = volumeReader(step)
  const pods = await volumes.addTo(listed.map(asSuccessor))
  return { pods, lookup: new ListedPods(pods), notes, unchecked: volumes.unchecked }
}

/** A pod that an earlier rollout has stopped stands for its successor, which does not exist yet. */
function asSuccessor(pod: PodRecord): PodRecord {
  if (pod.stop !== 'stopping') return pod
  const { stop: _, ...running } = pod
  return { ...running, terminating: false, ready: true }
}

async function readPods({ connections, attempt }: Step): Promise<{ pods: PodRecord[]; notes: Finding[] }> {
  const pods: PodRecord[] = []
  const search = { namespace: null, selector: null, mostPods: MOST_PODS }
  const isWhole = await connections.cluster.searchPods(search, (pod) => pods.push(pod), attempt.signal)
  const last = pods.at(-1)
  if (isWhole || last === undefined) return { pods, notes: [] }
  // The last workload may have more pods.
  const cut = workloadOf(last)
  return {
    pods: pods.filter((pod) => cut === null || workloadOf(pod) !== cut),
    notes: [
      impact(
        'podsUnread',
        'cluster',
        `unknown for the pods after ${podName(last)}: a plan reads only the first ${MOST_PODS} pods of a cluster`,
      ),
    ],
  }
}
