import { nameToAccept } from '../drain/pod-data.js'
import { union } from '../model/change.js'
import type { PlannedMoves } from '../model/node-drain.js'
import { type PodRecord, podName } from '../model/pods.js'
import { bounded } from '../text/lists.js'
import { isFinished } from '../workloads/workload.js'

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
