// The pods that must work before a node counts as back in service.

import { beforeOf } from '../marks/before-drain.ts'
import type { BeforeDrain } from '../model/before-drain.ts'
import type { NodeRecord } from '../model/node.ts'
import type { NodeDrain } from '../model/node-drain.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import type { WorkloadPolicy } from '../model/spec.ts'
import { isIgnored } from '../model/terms.ts'
import { withoutKind } from '../model/workload-state.ts'
import { isWatched } from '../offer/offer-of-node.ts'
import { labelsOf, selectsNode, untolerated } from '../offer/placement.ts'
import {
  hasSurvivedStart,
  isAtLeast,
  isCreatedSince,
  isServing,
  outagePatience,
  showsFault,
  timingOf,
} from '../workloads/pod-health.ts'
import { isDaemonSet, workloadOf } from '../workloads/workload.ts'

/** The scheduler has then tried each Pending pod again: its longest back-off is 10 s. */
const SCHEDULER_SECONDS = 15
/** A watch lasts at most so many times `workloads.timeout`. */
export const MOST_TIMEOUTS = 2

export interface Trial {
  readonly node: NodeRecord
  readonly pods: readonly PodRecord[]
  /** The pods without a node, with their volumes. */
  readonly unplaced: readonly PodRecord[]
  readonly otherNodes: readonly NodeRecord[]
  readonly before: BeforeDrain
  /** For how long the node has taken pods. */
  readonly openSeconds: number
  readonly policy: WorkloadPolicy
  readonly drain: NodeDrain | undefined
  readonly mayLose: readonly string[]
  readonly nowMs: number
}

/** Returns the pods on the node that have not yet shown that they work. */
export function unprovenPods(trial: Trial): PodRecord[] {
  const { pods, before, openSeconds, policy, mayLose } = trial
  const daemonSets = (before.offer.daemonSets ?? []).map(podName).filter((name) => !mayLose.includes(name))
  const timing = timingOf(policy)
  const isProven = (pod: PodRecord): boolean => isAtLeast('proven', pod, timing)
  return pods.filter((pod) => {
    const id = workloadOf(pod)
    if (id === null || !counts(pod, trial)) return false
    if (isDaemonSet(id)) return daemonSets.includes(withoutKind(id)) && !hasSurvivedStart(pod, timing)
    // In a busy cluster, pods never stop arriving. A late one counts only as the first of a workload that must return.
    const isOwed = before.served?.includes(id) && !pods.some((one) => workloadOf(one) === id && isProven(one))
    return (isEarly(pod, openSeconds) || isOwed) && !isProven(pod)
  })
}

/** Returns the Pending pods that may still come to this node, or must. */
export function expectedPods(trial: Trial): PodRecord[] {
  const { node, pods, unplaced, otherNodes, before, openSeconds, nowMs } = trial
  const mustCome = (pod: PodRecord): boolean => {
    const [id, others] = [workloadOf(pod) ?? '', otherNodes.filter((one) => fits(pod, one))]
    const isNew = isCreatedSince(pod, before.offer.atMs ?? 0, nowMs)
    const had = before.served?.filter((one) => one === id).length ?? Number(others.length === 0)
    const has = pods.filter((one) => workloadOf(one) === id).length
    // A taint or a lost label excuses nothing, because it may be the damage.
    const belongs = before.served ? reachesVolumes(pod, node) : fits(pod, { ...node, taints: [] })
    // The pods of another drained node may have taken its room.
    return isNew && has < had && belongs && !others.some((one) => one.unschedulable && beforeOf(one))
  }
  const mayCome = (pod: PodRecord): boolean => openSeconds < SCHEDULER_SECONDS && fits(pod, node)
  return unplaced.filter((pod) => counts(pod, trial) && (mayCome(pod) || mustCome(pod)))
}

/**
 * Tells whether the watch ends before its time limit, or after it. `earlier` are the UIDs of the pods from before this
 * trial. A back-off hides a repair, and also the return of a server. So a fault counts only if it is newer than both.
 */
export function outlookOf(
  unproven: readonly PodRecord[],
  { pods, openSeconds, policy }: Trial,
  earlier: readonly string[],
): 'fails' | 'recovers' | 'open' {
  const timing = timingOf(policy)
  const steady = pods.filter((pod) => isEarly(pod, openSeconds) && isAtLeast('steady', pod, timing))
  const calmSeconds = Math.min(openSeconds, ...steady.map(({ readySeconds }) => readySeconds ?? Infinity))
  const awaitsRestart = ({ crash }: PodRecord): boolean => (crash?.beganSeconds ?? 0) > calmSeconds
  const fails = (pod: PodRecord): boolean =>
    showsFault(pod, timing) && (pod.crash ? !awaitsRestart(pod) : !earlier.includes(pod.uid))
  const lacking = unproven.filter((pod) => !isServing(pod))
  if (lacking.length > 0 && lacking.every(fails) && openSeconds >= outagePatience(timing)) return 'fails'
  const hasTime = openSeconds > 0 && openSeconds < MOST_TIMEOUTS * policy.timeoutSeconds
  return hasTime && unproven.length > 0 && lacking.every(awaitsRestart) ? 'recovers' : 'open'
}

/** All workloads count, because a pod that has left another node can return to this one. */
function counts(pod: PodRecord, { before, policy, drain }: Trial): boolean {
  const id = workloadOf(pod)
  return (
    id !== null && !pod.terminating && isWatched(pod, policy) && !before.broken?.includes(id) && !isIgnored(id, drain)
  )
}

function isEarly({ ageSeconds }: PodRecord, openSeconds: number): boolean {
  return (ageSeconds ?? 0) >= openSeconds - SCHEDULER_SECONDS
}

function fits(pod: PodRecord, node: NodeRecord): boolean {
  return reachesVolumes(pod, node) && selectsNode(pod, labelsOf(node)) && untolerated(pod, node.taints).length === 0
}

function reachesVolumes({ volumes = [] }: PodRecord, node: NodeRecord): boolean {
  return volumes.every(({ nodeTerms }) => selectsNode({ nodeTerms, tolerations: [] }, labelsOf(node)))
}
