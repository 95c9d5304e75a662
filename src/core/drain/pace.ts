import type { PodRecord } from '../pods.js'
import { sayReasons } from '../progress.js'
import type { WorkloadPolicy } from '../spec.js'
import { podsAtOnce } from '../workloads/allowance.js'
import type { Disturbed } from '../workloads/ledger.js'
import {
  APPS_KINDS,
  availableReplicas,
  isAvailable,
  isFinished,
  lostPods,
  missingPods,
  partsOf,
  sayUnavailable,
  sayUnready,
  type Workload,
  workloadOf,
} from '../workloads/workload.js'

/** What a drain must know to take no more pods from a workload than it can lose. */
export interface Pace {
  readonly policy: WorkloadPolicy
  /** A workload without a baseline counts as whole at `sinceMs`. */
  readonly baselines: readonly Disturbed[]
  /** A time before the first eviction. */
  readonly sinceMs: number
  /**
   * - `checked`: the choice of this node has just checked that its workloads can spare pods.
   * - `continued`: the drain has already evicted pods.
   */
  readonly start: 'checked' | 'unchecked' | 'continued'
}

export interface PaceFacts {
  readonly before: Disturbed
  readonly workload: Workload
  /** The pods that match the selector of the workload, on all nodes. */
  readonly pods: readonly PodRecord[]
  /** The UIDs of the pods that the drain has begun to evict. They may still look Ready. */
  readonly released: ReadonlySet<string>
  /** The Ready pods that the drain must still evict. */
  readonly held: readonly PodRecord[]
  readonly nowMs: number
}

/**
 * Why a workload has lost pods. If there are several causes, the first one in this list counts.
 * - `starting`: a successor is on its way, or should be.
 * - `notCreated`: the controller may create no successor while this node is out of service.
 * - `foreign`: pods fail that are no successors, for example those of an update.
 * - `noRoom`: the successors fit on no other node.
 */
export type Cause = 'starting' | 'notCreated' | 'foreign' | 'noRoom'

export interface Loss {
  readonly pods: number
  readonly cause: Cause
  readonly why: string
}

const NAMED_PODS = 3
/** The age of a pod comes from two times in whole seconds. */
const ROUNDING_MS = 2_000
/** The scheduler needs a moment to notice a node that has just returned to service. */
const SCHEDULER_SECONDS = 2
/** The same drain may have evicted the operator. Its new pod must first become the leader. */
const OPERATOR_SECONDS = 30

/** True if the status shows that the workload can lose this many more pods at once. */
export function maySpareAll(before: Disturbed, workload: Workload, pods: number, policy: WorkloadPolicy): boolean {
  const lost = lostPods(before, availableReplicas(workload))
  return lost + pods <= podsAtOnce(before, workload, policy.maxUnavailable)
}

/** Counts the available pods that a workload has lost since its baseline, and finds out why. */
export function lossOf({ before, workload, pods, released, held, nowMs }: PaceFacts): Loss {
  const existing = pods.filter((pod) => workloadOf(pod) === before.id && !isFinished(pod))
  const staying = existing.filter((pod) => !pod.terminating && !released.has(pod.uid))
  const unavailable = staying.filter((pod) => !isAvailable(pod, workload))
  const now = { available: staying.length - unavailable.length, wanted: workload.wanted }
  const lost = lostPods(before, availableReplicas(now))

  const isSuccessor = ({ ageSeconds, controller }: PodRecord): boolean =>
    (ageSeconds ?? 0) * 1000 <= nowMs - before.atMs + ROUNDING_MS &&
    held.some((pod) => pod.controller?.name === controller?.name)
  // A pod without a node and without a reason is new: the scheduler has not looked at it yet.
  const noRoom = unavailable.filter((pod) => pod.nodeName === null && pod.whyNotReady !== null && isSuccessor(pod))
  const foreign = unavailable.filter((pod) => !pod.ready && !isSuccessor(pod))
  const unexplained = lost - noRoom.length - Math.max(0, foreign.length - missingPods(before))

  const causeOf = (): Cause => {
    if (unexplained <= 0) return lost > noRoom.length ? 'foreign' : 'noRoom'
    const { kind } = partsOf(before.id)
    // A StatefulSet creates a pod only after the earlier ones are available. Nothing is known about an operator.
    const mayCreateNone = kind === 'StatefulSet' ? noRoom.length > 0 : !APPS_KINDS.includes(kind)
    return mayCreateNone && unexplained <= workload.wanted - existing.length ? 'notCreated' : 'starting'
  }
  const named = unavailable.length > 0 ? unavailable : existing.filter((pod) => pod.terminating)
  const reasons = [...named].sort((a, b) => (a.ageSeconds ?? 0) - (b.ageSeconds ?? 0)).map(sayNotAvailable)
  const reason = sayReasons(reasons, NAMED_PODS) || (workload.whyNoPods ?? 'its controller has not created a new pod')
  return {
    pods: lost,
    cause: causeOf(),
    why: `${sayUnavailable(before.id, now)} (workloads.maxUnavailable): ${reason}`,
  }
}

function sayNotAvailable(pod: PodRecord): string {
  if (!pod.ready || pod.terminating) return sayUnready(pod)
  return `pod ${pod.namespace}/${pod.name} on ${pod.nodeName} is Ready, but not available yet (minReadySeconds)`
}

/** Returns how long a loss with this cause holds back the next evictions. */
export function patienceSeconds(
  cause: Cause,
  { before, workload }: PaceFacts,
  pace: Pace,
  limitSeconds: number,
): number {
  const atMost = (seconds: number): number => Math.min(seconds, limitSeconds / 3)
  switch (cause) {
    case 'starting':
      return Number.POSITIVE_INFINITY
    case 'notCreated':
      return atMost(workload.revision === '' ? OPERATOR_SECONDS : SCHEDULER_SECONDS)
    case 'foreign':
      // Without a baseline, these pods were broken before the drain.
      return pace.baselines.includes(before) ? atMost(pace.policy.timeoutSeconds) : 0
    case 'noRoom':
      return atMost(SCHEDULER_SECONDS)
    default:
      return cause satisfies never
  }
}

/** Returns the pods to evict now, if `lost` pods count against the limit. */
export function nextPods({ before, workload, held }: PaceFacts, lost: number, policy: WorkloadPolicy): PodRecord[] {
  const room = Math.max(0, podsAtOnce(before, workload, policy.maxUnavailable) - lost)
  // Begin with the highest number, because a Pending pod of a StatefulSet blocks the creation of higher ones.
  return [...held].sort((a, b) => b.name.localeCompare(a.name, 'en', { numeric: true })).slice(0, room)
}

/** Returns the claims of the held pods that other pods of the workload use too. */
export function sharedClaims({ before, pods, held }: PaceFacts): string[] {
  const own = new Set(held.flatMap(({ claims }) => claims))
  const used = pods.filter((pod) => workloadOf(pod) === before.id).flatMap(({ claims }) => claims)
  return [...own].filter((claim) => used.indexOf(claim) !== used.lastIndexOf(claim))
}
