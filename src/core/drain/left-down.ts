import type { PodRecord } from '../model/pods.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { sayNames } from '../text/lists.ts'
import { isServing } from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { workloadOf } from '../workloads/workload.ts'
import { isDetached, replicaSetOf } from './detached.ts'

const MOST_NAMES = 50

/** Like `workloadOf`, but a detached pod still serves its Deployment. */
export function servedWorkload(pod: PodRecord): WorkloadId | null {
  return isDetached(pod) ? `Deployment ${pod.namespace}/${replicaSetOf(pod)?.replace(/-[^-]+$/, '')}` : workloadOf(pod)
}

/** Names the workloads that ran on this node before its drain, and now run nowhere. Null if there is none. */
export function sayLeftDown(ran: readonly WorkloadId[], node: string, pods: PodLookup): string | null {
  const stillHere = new Set(pods.on(node).filter(isServing).map(servedWorkload))
  const down = [...new Set(ran)].filter((id) => !stillHere.has(id) && !pods.of(id).some(isServing))
  return down.length === 0 ? null : `This drain has left no pod Ready of ${sayNames(down, MOST_NAMES)}`
}
