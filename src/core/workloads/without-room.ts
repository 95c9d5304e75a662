import type { PodRecord } from '../pods.js'
import { isCreatedSince } from './blame.js'
import type { Disturbed } from './ledger.js'
import { workloadOf } from './workload.js'

/** Returns the pods that these workloads have created since their eviction. */
export function successorsAmong(pods: readonly PodRecord[], evicted: readonly Disturbed[], nowMs: number): PodRecord[] {
  return pods.filter((pod) =>
    evicted.some(({ id, atMs }) => id === workloadOf(pod) && isCreatedSince(pod, atMs, nowMs)),
  )
}

/**
 * The words are those of the scheduler's plugin NodeResourcesFit. Fewer nodes in progress would not help a pod that
 * waits for its own node, because of a volume or an affinity.
 */
export function lacksRoom({ whyNotReady }: PodRecord): boolean {
  return /^Unschedulable.*\d (Insufficient |Too many pods)/.test(whyNotReady ?? '')
}
