import { isDeletedByNoderoll } from '../../core/leaving-nodes.js'
import type { PodRecord } from '../../core/pods.js'
import { wantedWithoutLeaving } from '../../core/workloads/leaving-pods.js'
import {
  isDaemonSet,
  isServing,
  missingPods,
  partsOf,
  type Workload,
  type WorkloadId,
  workloadOf,
} from '../../core/workloads/workload.js'
import type { Step } from '../run/define-step.js'

/** noderoll does not list the pods of a larger DaemonSet. It assumes one pod on each Node of a deleted machine. */
const MOST_LISTED_PODS = 500

/** A DaemonSet keeps a pod on the Node of a deleted machine. That pod is not Ready, but it is no loss (VMSS-13). */
export async function withoutLeavingPods(step: Step, id: WorkloadId, workload: Workload): Promise<Workload> {
  if (!isDaemonSet(id) || missingPods(workload) === 0) return workload
  const { cluster } = step.connections
  const { signal } = step.attempt
  const nodes = (await cluster.recentNodes(signal)).filter((node) => isDeletedByNoderoll(node))
  const leaving = new Set(nodes.map(({ name }) => name))
  if (leaving.size === 0) return workload
  if (workload.wanted > MOST_LISTED_PODS)
    return { ...workload, wanted: wantedWithoutLeaving(workload, leaving.size, 0) }
  let [lost, unready] = [0, 0]
  const see = (pod: PodRecord): void => {
    if (workloadOf(pod) !== id || isServing(pod)) return
    if (leaving.has(pod.nodeName ?? '')) lost++
    else unready++
  }
  const search = { namespace: partsOf(id).namespace, selector: workload.selector, mostPods: 2 * MOST_LISTED_PODS }
  await cluster.searchPods(search, see, signal)
  return { ...workload, wanted: wantedWithoutLeaving(workload, lost, unready) }
}
