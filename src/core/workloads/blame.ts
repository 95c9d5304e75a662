import { keyOf } from '../change/machine-key.js'
import type { PodRecord } from '../pods.js'
import type { WorkloadState } from './ledger.js'
import { isDaemonSet, missingPods, type Workload, workloadOf } from './workload.js'

export interface Circumstances {
  readonly nowMs: number
  /** The nodes that run with the change, each with a time before its change. */
  readonly changed: ReadonlyMap<string, number>
  readonly inProgress: ReadonlySet<string>
  /** The control group: the healthy nodes that the change has not reached. */
  readonly unchanged?: ReadonlySet<string>
  /** The evictions after an older baseline no longer explain a failing pod. */
  readonly evictionsSinceMs?: number
  /** True while the change has a failure of its workloads or of a soak. */
  readonly hasFailed?: boolean
  /** The workloads that no check has seen whole since their eviction. */
  readonly unrecovered?: ReadonlySet<string>
  /** A new pod may take this long to become Ready. */
  readonly startSeconds?: number
  /** A pod that is not Ready for a shorter time is no evidence. */
  readonly hiccupSeconds?: number
}

/** The pods of a workload that are not Ready, without the damage from before the change. */
export interface Blame {
  /** The change answers for these. */
  readonly blamed: readonly PodRecord[]
  /** These newly fail without the change, and so excuse the other pods of their template. */
  readonly witnesses: readonly PodRecord[]
  readonly all: readonly PodRecord[]
}

/** An age comes from two times in whole seconds. */
const ROUNDING_MS = 1_000
/** For more damage, only its amount is stored. */
const MOST_BROKEN_PODS = 5

/** The one rule of blame (docs/adr/0041). */
export function blameOf(
  before: WorkloadState,
  now: Pick<Workload, 'revision'>,
  unready: readonly PodRecord[],
  around: Circumstances,
): Blame {
  const old = unready.filter((pod) => wasBroken(before, pod)).slice(0, missingPods(before))
  const all = unready.filter((pod) => !old.includes(pod))
  const isSuspect = (pod: PodRecord): boolean =>
    around.changed.has(pod.nodeName ?? '') || followsEviction(pod, before, now, around)
  const failing = all.filter((pod) => !isSuspect(pod) && failsNewly(pod, before, around))
  // Old damage can move to another node with its pod.
  const witnesses = failing.length > missingPods(before) - old.length ? failing : []
  const excused = new Set(witnesses.map(templateOf))
  return { blamed: all.filter((pod) => isSuspect(pod) && !excused.has(templateOf(pod))), witnesses, all }
}

/** True if the pod may exist only because noderoll has evicted another one. */
export function followsEviction(
  pod: PodRecord,
  before: WorkloadState,
  now: Pick<Workload, 'revision'>,
  { nowMs, evictionsSinceMs = 0, hasFailed }: Pick<Circumstances, 'nowMs' | 'evictionsSinceMs' | 'hasFailed'>,
): boolean {
  if (isDaemonSet(workloadOf(pod) ?? '') || !isCreatedSince(pod, before.atMs, nowMs)) return false
  // A restart of the workload replaces the failing successor with a pod of a new template.
  if (hasFailed) return true
  const isOfDeploy = now.revision !== before.revision && templateOf(pod) !== before.template && pod.nodeName !== null
  return before.atMs >= evictionsSinceMs && !isOfDeploy
}

function failsNewly(pod: PodRecord, before: WorkloadState, around: Circumstances): boolean {
  const { nowMs, unchanged, hiccupSeconds = 0 } = around
  const { unreadySeconds = hiccupSeconds } = pod
  if (!unchanged?.has(pod.nodeName ?? '') || pod.terminating || wasBroken(before, pod)) return false
  const isNew = unreadySeconds * 1000 <= nowMs - before.atMs + 2 * ROUNDING_MS
  return isNew && unreadySeconds >= hiccupSeconds && !isStarting(pod, before, around)
}

export function isStarting(
  pod: PodRecord,
  { atMs }: WorkloadState,
  { nowMs, startSeconds = 0 }: Circumstances,
): boolean {
  return isCreatedSince(pod, atMs, nowMs) && (pod.ageSeconds ?? 0) < startSeconds
}

export function wasBroken({ brokenAt = [] }: WorkloadState, pod: PodRecord): boolean {
  return placesOf([pod]).some((key) => brokenAt.includes(key))
}

export function hasAllPlaces(state: WorkloadState): boolean {
  return state.brokenAt !== undefined && missingPods(state) <= MOST_BROKEN_PODS
}

/** The damage of a StatefulSet's pod can follow its name, and other damage can stay with its node. */
export function placesOf(pods: readonly PodRecord[]): string[] {
  const names = pods.slice(0, MOST_BROKEN_PODS).flatMap(({ name, nodeName }) => [name, nodeName ?? name])
  return [...new Set(names.map(keyOf))]
}

/** Empty if the controller does not label its pods with their template. */
export function templateOf({ labels }: PodRecord): string {
  return keyOf(
    labels['pod-template-hash'] ?? labels['rollouts-pod-template-hash'] ?? labels['controller-revision-hash'] ?? '',
  )
}

export function isCreatedSince({ ageSeconds }: PodRecord, sinceMs: number, nowMs: number): boolean {
  return (ageSeconds ?? 0) * 1000 <= nowMs - sinceMs + ROUNDING_MS
}
