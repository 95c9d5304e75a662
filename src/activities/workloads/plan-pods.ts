import { rolesIn } from '../../core/cluster/drain-roles.ts'
import { withRunOnce } from '../../core/drain/run-once.ts'
import type { Finding } from '../../core/findings/finding.ts'
import { withHiddenRules } from '../../core/forecast/hidden-rules.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { type PodRecord, podName } from '../../core/model/pods.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { ListedPods, type PodLookup } from '../../core/workloads/pod-lookup.ts'
import { volumeReader } from '../cluster/read-volumes.ts'
import type { Step } from '../run/define-step.ts'
import { asSlice } from '../run/with-pauses.ts'
import { withLastRuns } from './read-last-runs.ts'

export interface PlanPods {
  readonly pods: readonly PodRecord[]
  readonly lookup: PodLookup
  readonly unchecked: readonly Finding[]
  /** The workloads that report that they cannot create pods. */
  readonly refused: ReadonlySet<WorkloadId>
}

/** Lists the pods of the cluster with their volumes. A plan that takes no node down needs none. */
export async function readPlanPods(
  step: Step,
  isNeeded: boolean,
  nodes: readonly NodeRecord[],
  { drain: policy, job }: Pick<RolloutSpec, 'drain' | 'job'>,
): Promise<PlanPods> {
  const [listed, found] = isNeeded
    ? await Promise.all([readPods(step), step.connections.cluster.allWorkloads(step.attempt.signal, 'recent')])
    : [[], []]
  const volumes = volumeReader(step)
  const workloads = found === 'forbidden' ? [] : found
  const written = await withLastRuns(
    step.connections.cluster,
    await volumes.addTo(listed.map(asSuccessor)),
    step.attempt.signal,
    job?.drain ? rolesIn(nodes, job.drain).sources : [],
  )
  const pods = withHiddenRules(written, nodes, workloads).map((pod) => withRunOnce(pod, policy))
  const refused = new Set(workloads.flatMap((one) => (one.getsNoSuccessors ? one.id : [])))
  return {
    pods,
    lookup: await asSlice(step.attempt, () => new ListedPods(pods)),
    unchecked: volumes.unchecked,
    refused,
  }
}

/** A pod that an earlier rollout has stopped stands for its successor, which does not exist yet. */
function asSuccessor(pod: PodRecord): PodRecord {
  if (pod.stop !== 'stopping') return pod
  const { stop: _, ...running } = pod
  return { ...running, terminating: false, ready: true }
}

/** Shares the cache with the rollout, because a large cluster does not fit into the memory twice. */
async function readPods({ connections, attempt }: Step): Promise<PodRecord[]> {
  const pods = await connections.cluster.allPods('recent', attempt.signal)
  const all = await asSlice(attempt, () => pods.all())
  // The cache has the order of its events, on which a plan must not depend.
  return all.sort((a, b) => (podName(a) < podName(b) ? -1 : 1))
}
