import type { PodRecord } from '../model/pods.ts'
import { selectsLabels } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'

/** The scheduler can need some seconds for a node that has just returned, for a new volume, or for a preemption. */
export const TO_GET_A_NODE_SECONDS = 30

export interface SuccessorWait {
  readonly pod: PodRecord
  /** The time that the drain had left when the move of this pod began. */
  readonly leftSeconds: number
  /** True if no successor has a node: it is Pending, or the ReplicaSet could not create it. */
  readonly lacksNode: boolean
  /** True if a new pod becomes Ready beside the old one in each update. An eviction would then only add an outage. */
  readonly startsBeside?: boolean
  /** True for the crash loop of a skipped workload. A wait would only prolong the pause before its next restart. */
  readonly isHopeless?: boolean
}

/**
 * Returns how long a pod waits for its successor. After this time, noderoll evicts it as usual.
 * A pod that a selector names keeps running, unless it is itself the reason why its successor gets no node.
 */
export function patienceSeconds(
  { pod, leftSeconds, lacksNode, startsBeside = false, isHopeless = false }: SuccessorWait,
  { startFirst, gracePeriodSeconds }: Pick<DrainPolicy, 'startFirst' | 'gracePeriodSeconds'>,
): number {
  if (startFirst !== 'auto' && !(lacksNode && repelsSuccessor(pod))) return Number.POSITIVE_INFINITY
  if (isHopeless) return 0
  if (startsBeside && !lacksNode) return Number.POSITIVE_INFINITY
  // Leave enough time for the eviction. If the grace period does not fit into the drain, the pod must end earlier anyway.
  const grace = gracePeriodSeconds ?? pod.graceSeconds ?? 0
  const half = (leftSeconds - (grace < leftSeconds ? grace : 0)) / 2
  return lacksNode ? Math.min(half, TO_GET_A_NODE_SECONDS) : half
}

/** True if the pod's anti-affinity also keeps its successor from other nodes, for example from those of its zone. */
export function repelsSuccessor({ avoidsNearby = [], labels }: PodRecord): boolean {
  return avoidsNearby.some(({ selector }) => selectsLabels(selector, labels))
}
