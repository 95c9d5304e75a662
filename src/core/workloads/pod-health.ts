import type { PodRecord } from '../model/pods.js'
import { isServing } from './workload.js'

/** All times of the checks are shares of `workloads.timeout`. */
export interface Timing {
  readonly timeoutSeconds: number
  /** A new pod may take this long to become Ready. */
  readonly startSeconds: number
  /** A state of a pod is evidence only after this time. */
  readonly proofSeconds: number
}

/** The runs of a crash loop differ in length. A run that is this much longer than the last one has ended the loop. */
const LONGER_RUN = 1.5
/** The time for an operator to create a pod. The same drain may have evicted it, and it must become the leader again. */
export const OPERATOR_SECONDS = 30
/** Kubernetes reports times in whole seconds. */
export const ROUNDING_SECONDS = 1

export function timingOf({ timeoutSeconds }: Pick<Timing, 'timeoutSeconds'>): Timing {
  return { timeoutSeconds, startSeconds: timeoutSeconds / 2, proofSeconds: timeoutSeconds / 20 }
}

/** True if a container has crashed soon after its start, and has not yet shown that it now runs for longer. */
export function mayCrashAgain(
  { crash, ageSeconds }: PodRecord,
  { timeoutSeconds, startSeconds, proofSeconds }: Timing,
): boolean {
  if (crash === undefined) return false
  const hasAlwaysCrashed = crash.count > 2 && (ageSeconds ?? 0) / crash.count <= LONGER_RUN * timeoutSeconds
  if (crash.ranSeconds > (hasAlwaysCrashed ? timeoutSeconds : startSeconds) + ROUNDING_SECONDS) return false
  return crash.upSeconds <= LONGER_RUN * crash.ranSeconds + proofSeconds + ROUNDING_SECONDS
}

export function isLooping(pod: PodRecord, timing: Timing): boolean {
  return mayCrashAgain(pod, timing) && (pod.crash?.count ?? 0) > 1
}

export function isAvailable(pod: PodRecord, timing: Timing): boolean {
  return isServing(pod) && !isLooping(pod, timing)
}

/** A pod without a node and without a reason is new: the scheduler has not looked at it yet. */
export function isUnschedulable({ nodeName, whyNotReady }: PodRecord): boolean {
  return nodeName === null && whyNotReady !== null
}

/** For a pod that is not available: true if it, or the pod that follows it, is on its way and has shown no fault. */
export function isStarting(pod: PodRecord, timing: Timing): boolean {
  if (pod.terminating) return (pod.overdueSeconds ?? 0) < timing.startSeconds
  if (pod.hasFailed || isLooping(pod, timing) || isUnschedulable(pod)) return false
  return failingSeconds(pod) < timing.startSeconds
}

export function failingSeconds({ unreadySeconds, ageSeconds }: PodRecord): number {
  return unreadySeconds ?? ageSeconds ?? 0
}

export function isCreatedSince({ ageSeconds }: PodRecord, sinceMs: number, nowMs: number): boolean {
  return (ageSeconds ?? 0) <= (nowMs - sinceMs) / 1000 + ROUNDING_SECONDS
}

/** Such a pod only keeps room free, and gives way to each other pod. */
export function isPlaceholder({ priority }: PodRecord): boolean {
  return priority < 0
}
