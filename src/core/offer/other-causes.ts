import type { NodeRecord } from '../model/node.ts'
import type { Offer } from '../model/offer.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import type { Replicas, WorkloadId } from '../model/workload-state.ts'
import { partsOf } from '../workloads/workload.ts'
import { labelsOf, selectsNode, untolerated } from './placement.ts'

const LONGEST_PATIENCE_SECONDS = 60

/** A DaemonSet gets this long to return, even if the change may not be the cause of its absence. */
export function patienceSeconds(verifySeconds: number): number {
  return Math.min(LONGEST_PATIENCE_SECONDS, verifySeconds / 2)
}

/** Finds a pod that a DaemonSet may need, such as a DNS pod, and that has no other node than this cordoned one. */
export function podThatWaitsFor(node: NodeRecord, unscheduled: readonly PodRecord[]): PodRecord | undefined {
  if (!node.unschedulable) return undefined
  return unscheduled.find((pod) => selectsNode(pod, labelsOf(node)) && untolerated(pod, node.taints).length === 0)
}

/**
 * Returns the state of a DaemonSet before the change of one node. If the offer does not know it, as for a node that was
 * down, each failing pod on an unchanged node counts as evidence.
 */
export function baselineInOffer(id: WorkloadId, { daemonSets = [] }: Offer, { wanted }: Replicas): Replicas {
  const offered = daemonSets.find((one) => podName(one) === podName(partsOf(id)))
  return { ready: wanted - (offered?.missing ?? 0), wanted }
}
