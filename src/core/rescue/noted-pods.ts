// What the open change remembers of the pods that have failed on its nodes.

import { isDetached } from '../drain/detached.ts'
import { servedWorkload } from '../drain/left-down.ts'
import { blamesChange, type NotedPod } from '../model/applications.ts'
import type { Change } from '../model/change.ts'
import { union } from '../model/change.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { bounded } from '../text/lists.ts'
import { gapsWith, type Judged } from '../workloads/judgement.ts'
import { failingSeconds } from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { isOnChanged } from '../workloads/surroundings.ts'
import { isDaemonSet, workloadOf } from '../workloads/workload.ts'

export function noteOf(pod: PodRecord, atMs: number, movedAfter?: string): NotedPod {
  const { uid, crash, wasReady, ageSeconds } = pod
  return {
    workload: workloadOf(pod) ?? '',
    pod: podName(pod),
    node: pod.nodeName ?? '',
    reason: crash?.reason ?? pod.whyNotReady?.split(':')[0] ?? pod.phase,
    exitCode: crash?.exitCode,
    container: crash?.container,
    uid,
    atMs,
    movedAfter,
    ranSeconds: crash?.ranSeconds ?? (wasReady ? (ageSeconds ?? 0) - failingSeconds(pod) : 0),
  }
}

/** The return of a detached pod removes its failing successor, before the move could note it. */
export function failingSuccessors(judged: readonly Judged[], pods: PodLookup): readonly NotedPod[] {
  const detached = new Set(pods.where(isDetached).map(servedWorkload))
  const notesOf = (one: Judged): NotedPod[] =>
    gapsWith(one, 'blamed').flatMap(({ pod }) =>
      pod && isOnChanged(pod, one.around) ? noteOf(pod, one.around.nowMs) : [],
    )
  return bounded(judged.filter(({ id }) => detached.has(id)).flatMap(notesOf))
}

/** The later note of a pod counts. A full list keeps one pod of as many workloads as it can. */
export function withNotes(earlier: readonly NotedPod[] = [], later: readonly NotedPod[] = []): readonly NotedPod[] {
  const all = [...later, ...earlier.filter(({ uid }) => !later.some((one) => one.uid === uid))]
  const firsts = new Map(
    [...all.toReversed(), ...all.filter(({ uncured }) => uncured)].map((one) => [one.workload, one]),
  )
  const isFirst = (one: NotedPod): boolean => firsts.get(one.workload) === one
  return bounded(union(all.filter(isFirst), all))
}

export function notedIn(changes: readonly Change[]): NotedPod[] {
  return changes.flatMap(({ failedPods = [] }) => failedPods)
}

/** A DaemonSet has kept its own evidence. Only a crash loop that also fails elsewhere may have two causes. */
export function asksForRepair(note: NotedPod): boolean {
  return !isDaemonSet(note.workload) && (blamesChange(note) || note.exitCode !== undefined)
}

/** Returns the notes of the workloads that have not proven themselves on any changed node since. */
export function awaitingRepair(changes: readonly Change[]): NotedPod[] {
  return notedIn(changes).filter((note) => asksForRepair(note) && !note.ranElsewhere)
}

/** Returns the nodes on which a workload has failed, if its move has helped, or still may. */
export function nodesToAvoid(changes: readonly Change[]): string[] {
  const notes = notedIn(changes)
  const helped = notes.flatMap(({ workload, movedAfter, uncured }) => (movedAfter && !uncured ? workload : []))
  return union(notes.flatMap(({ workload, node }) => (helped.includes(workload) ? node : [])))
}

/** Returns the workloads that each further changed node would probably break. */
export function brokenByChange({ failure, failedPods = [] }: Change): WorkloadId[] {
  const failed = failedPods.flatMap(({ workload, ranElsewhere }) => (ranElsewhere ? [] : workload))
  return union(failed, failure?.underPods ?? [], failure?.alongside ?? [])
}

export function notesByWorkload(notes: readonly NotedPod[]): Map<WorkloadId, NotedPod[]> {
  return new Map(notes.map(({ workload: id }) => [id, notes.filter(({ workload }) => workload === id)]))
}
