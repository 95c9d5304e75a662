import { nameToAccept } from '../drain/loss-names.ts'
import { union } from '../model/change.ts'
import type { PlannedMoves } from '../model/node-drain.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import { bounded } from '../text/lists.ts'
import { isFinished } from '../workloads/workload.ts'

export function plannedMoves(disturbed: readonly PodRecord[]): PlannedMoves {
  const pods = disturbed.filter((pod) => !isFinished(pod) && !pod.terminating)
  const workloads = union(pods.map(nameToAccept)).toSorted()
  return {
    podCount: pods.length,
    pods: bounded(pods).map((pod) => ({ name: podName(pod), node: pod.nodeName ?? '' })),
    workloadCount: workloads.length,
    workloads: bounded(workloads),
  }
}
