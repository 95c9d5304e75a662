import { isMarked } from '../model/marks.js'
import type { NodeRecord } from '../model/node.js'
import type { Offer, OfferedDaemonSet } from '../model/offer.js'
import { type PodRecord, podName } from '../pods.js'
import { missingPods, type Workload } from '../workloads/workload.js'
import { labelsOf, selectsNode, untolerated } from './placement.js'

export interface Surroundings {
  readonly node: NodeRecord
  readonly nodes: readonly NodeRecord[]
  /** The pods that wait for a node. */
  readonly unscheduled: readonly PodRecord[]
}

const LONGEST_PATIENCE_SECONDS = 60

/** A DaemonSet gets this long to return, even if the change may not be the cause of its absence. */
export function patienceSeconds(verifySeconds: number): number {
  return Math.min(LONGEST_PATIENCE_SECONDS, verifySeconds / 2)
}

/**
 * Returns why the change may not be the reason that a DaemonSet has no Ready pod on the node, or null. The node then
 * returns to service, and the check of the workloads decides.
 */
export function otherCause(before: OfferedDaemonSet, now: Workload, offer: Offer, around: Surroundings): string | null {
  const isUpdated = before.revision !== undefined && before.revision !== now.revision
  if (isUpdated || now.isUpdating) return 'another client is updating it'
  if (failsElsewhere(before, now, offer, around)) return 'it also fails on other nodes'
  const { node, unscheduled } = around
  const fits = (pod: PodRecord): boolean =>
    selectsNode(pod, labelsOf(node)) && untolerated(pod, node.taints).length === 0
  // For example, the pod needs DNS, and the DNS pod has no other node.
  const waiting = before.isOrdinary && node.unschedulable ? unscheduled.find(fits) : undefined
  return waiting === undefined ? null : `it may need pod ${podName(waiting)}, which waits for the node`
}

function failsElsewhere(before: OfferedDaemonSet, now: Workload, { atMs }: Offer, around: Surroundings): boolean {
  if (atMs === undefined) return false
  const mayHaveChange = ({ name, ready, marks, createdAtMs = 0 }: NodeRecord): boolean =>
    name === around.node.name || ready !== 'ready' || isMarked(marks) || createdAtMs >= Math.floor(atMs / 1000) * 1000
  const { placement } = now
  const explained = around.nodes.filter(
    (node) => mayHaveChange(node) && (placement === undefined || selectsNode(placement, labelsOf(node))),
  )
  return missingPods(now) > (before.missing ?? 0) + explained.length
}
