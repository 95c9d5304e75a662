import { type PodRecord, podName } from '../../core/model/pods.ts'
import { hasLasted, type Timing } from '../../core/workloads/pod-health.ts'
import type { PodLookup } from '../../core/workloads/pod-lookup.ts'
import { isFinished } from '../../core/workloads/workload.ts'
import { isForbidden } from '../../ports/errors.ts'
import type { WorkloadReader } from './workload-reader.ts'

/** Sets `heldVolume` if the pod waits for a disk that a pod on another node keeps. Its status is that of a slow pod. */
export async function withHeldVolume(
  pod: PodRecord,
  { pods, reader, around }: { readonly pods: PodLookup; readonly reader: WorkloadReader; readonly around: Timing },
): Promise<PodRecord> {
  const { namespace, nodeName } = pod
  if (pod.hasStarted || pod.terminating || nodeName === null || !hasLasted(pod, around)) return pod
  const runsElsewhere = (one: PodRecord): boolean =>
    one.nodeName !== nodeName && one.hasStarted && !one.terminating && !isFinished(one)
  for (const claim of pod.claims) {
    const holder = pods.where((one) => one.namespace === namespace && one.claims.includes(claim)).find(runsElsewhere)
    if (holder?.nodeName && (await reader.isExclusive(podName({ namespace, name: claim })).catch(unknownIfForbidden)))
      return { ...pod, heldVolume: { claim, holder: podName(holder), node: holder.nodeName } }
  }
  return pod
}

/** The pod then counts as slow, and `readFates` warns of the missing permission. */
function unknownIfForbidden(error: unknown): undefined {
  if (!isForbidden(error)) throw error
}
