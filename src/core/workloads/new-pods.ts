// What the new pods of a rollout show about its nodes.

import type { Change } from '../model/change.ts'
import { nameOf, runsApplications } from '../model/member.ts'
import type { PodRecord } from '../model/pods.ts'
import type { Disturbed } from '../model/workload-state.ts'
import type { ChangedNode } from './changed-nodes.ts'
import { isAvailable, isCreatedSince, isPlaceholder } from './pod-health.ts'
import type { PodLookup } from './pod-lookup.ts'
import { changedByName, hasStartedSince, provenPools } from './pool-proof.ts'
import type { Surroundings } from './surroundings.ts'
import { isDaemonSet, isFinished, sayUnready, workloadOf } from './workload.ts'

/** True if the pod is on a changed node, and none of its containers has run. A held disk is no fault of that node. */
export function isStuckOn(changed: Surroundings['changed'], pod: PodRecord): boolean {
  return changed.has(pod.nodeName ?? '') && !pod.hasStarted && !pod.terminating && !pod.heldVolume
}

/** True if this pod shows that a changed node can start pods. */
export function provesNode(pod: PodRecord, around: Surroundings): boolean {
  const sinceMs = around.changed.get(pod.nodeName ?? '')
  return sinceMs !== undefined && isOrdinary(pod) && hasStartedSince(pod, sinceMs, around) && isAvailable(pod, around)
}

/** False for a pod that belongs to its node, and for one on the host's network, which needs no network plugin. */
function isOrdinary(pod: PodRecord): boolean {
  return !pod.hostNetwork && !pod.mirror && !isDaemonSet(workloadOf(pod) ?? '')
}

/** Returns the pods that can speak for these nodes, whatever workload comes next. */
export function applicationsOn(nodes: readonly ChangedNode[], pods: PodLookup): PodRecord[] {
  const all = nodes.flatMap(({ member }) => pods.on(nameOf(member)))
  return all.filter((pod) => isOrdinary(pod) && workloadOf(pod) !== null && pod.hasStarted)
}

/**
 * Sorts the pools by the applications on their changed nodes. `tried`: one proves its node. `unproven`: these nodes run
 * only other pods, such as those of Jobs.
 */
export function poolsByProof(
  { changes, changed }: { readonly changes: readonly Change[]; readonly changed: readonly ChangedNode[] },
  pods: PodLookup,
  around: Surroundings,
): Record<'tried' | 'unproven', string[]> {
  const [tried, unproven]: [string[], string[]] = [[], []]
  for (const { pool, hasRunPod } of changes) {
    const workers = changed.filter(({ member }) => member.pool === pool && runsApplications(member))
    const applications = applicationsOn(workers, pods)
    const hasPods = workers.some(({ member }) => pods.on(nameOf(member)).some(({ mirror }) => !mirror))
    tried.push(...provenPools('steady', applications, changedByName(workers), around))
    if (!hasRunPod && applications.length === 0 && hasPods) unproven.push(pool)
  }
  return { tried, unproven }
}

/** Returns why a failed node with these pods must stay cordoned. */
export function whyStillStuck(pods: readonly PodRecord[]): string[] {
  const present = pods.filter((pod) => isOrdinary(pod) && !pod.terminating && !isFinished(pod))
  const [stuck] = present
  if (stuck === undefined || present.some(({ hasStarted }) => hasStarted)) return []
  return [`the node still starts no pod: ${sayUnready(stuck)}; fix the node, undo its change, or delete its stuck pods`]
}

/** Returns the pods that these workloads have created since their eviction. */
export function successorsAmong(pods: readonly PodRecord[], evicted: readonly Disturbed[], nowMs: number): PodRecord[] {
  return pods.filter(
    (pod) =>
      !isPlaceholder(pod) && evicted.some(({ id, atMs }) => id === workloadOf(pod) && isCreatedSince(pod, atMs, nowMs)),
  )
}

/**
 * The words are those of the scheduler's plugin NodeResourcesFit. Fewer nodes in progress would not help a pod that
 * waits for its own node, because of a volume or an affinity.
 */
export function lacksRoom({ whyNotReady }: PodRecord): boolean {
  return /^Unschedulable.*\d (Insufficient |Too many pods)/.test(whyNotReady ?? '')
}
