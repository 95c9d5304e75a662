// A move removes the evidence. So a retry first drains the nodes that have taken the moved pods, and watches these.

import { blamesChange, type NotedPod } from '../model/applications.ts'
import { type Change, union } from '../model/change.ts'
import type { PodRecord } from '../model/pods.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { sayNames } from '../text/lists.ts'
import { onlyOthersRun } from '../workloads/blame.ts'
import {
  isAtLeast,
  isCreatedSince,
  isServing,
  keepsFailing,
  LONGER_RUN,
  longestLoopSeconds,
  type Timing,
  watchSecondsAfter,
} from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { isOnChanged, type Surroundings } from '../workloads/surroundings.ts'
import { isAlive } from './failing-pods.ts'
import { asksForRepair, awaitingRepair, notedIn, notesByWorkload } from './noted-pods.ts'

/** A workload that has failed, and runs on a changed node again. It must outlast the run of its failed pod. */
interface RepairTest {
  readonly id: WorkloadId
  readonly seconds: number
  /** Only a pod on the node of the failure shows the repair of that one machine. */
  readonly isOnSameNode: boolean
  /** `watched`: a pod can still prove itself. `open`: none has, although they have had their time. */
  readonly result: 'proven' | 'watched' | 'open' | 'failed'
}

export function repairTestsIn(changes: readonly Change[], pods: PodLookup, around: Surroundings): RepairTest[] {
  return [...notesByWorkload(notedIn(changes).filter(asksForRepair))].flatMap(([id, notes]): RepairTest[] => {
    const seconds = repairProofSeconds(notes, around)
    const alive = pods.of(id).filter(isAlive)
    const isNew = (pod: PodRecord): boolean => notes.every(({ atMs = 0 }) => isCreatedSince(pod, atMs, around.nowMs))
    // Old damage and a bad deploy say nothing about the repair.
    const hasOtherFault = (pod: PodRecord): boolean =>
      keepsFailing(pod, around) && (!isNew(pod) || onlyOthersRun(alive.filter(isServing), pod))
    const back = alive.filter((pod) => isOnChanged(pod, around) && !hasOtherFault(pod))
    const onSameNode = back.filter((pod) => notes.some(({ node }) => node === pod.nodeName))
    const tested = onSameNode.length > 0 || notes.every((note) => note.ranElsewhere) ? onSameNode : back.filter(isNew)
    const isProven = tested.some((pod) => isAtLeast('proven', pod, { ...around, provenSeconds: seconds }))
    const hasFailed = notes.every(blamesChange) && tested.every((pod) => keepsFailing(pod, around))
    const hasTime = (pod: PodRecord): boolean => (pod.ageSeconds ?? 0) < around.timeoutSeconds + LONGER_RUN * seconds
    const unproven = tested.some((pod) => hasTime(pod) && !keepsFailing(pod, around)) ? 'watched' : 'open'
    const result = isProven ? 'proven' : hasFailed ? 'failed' : unproven
    return tested.length === 0 ? [] : [{ id, seconds, isOnSameNode: onSameNode.length > 0, result }]
  })
}

export function repairProofSeconds(notes: readonly NotedPod[], timing: Timing): number {
  const watches = notes.map((note) =>
    Math.min(watchSecondsAfter(note, timing.proofSeconds), longestWatch(note, timing)),
  )
  return Math.max(timing.proofSeconds, ...watches)
}

/** A pod may have run for days before it failed. Only a crash loop says when the next pod would fail. */
function longestWatch({ exitCode, ranSeconds }: NotedPod, timing: Timing): number {
  return exitCode !== undefined && ranSeconds <= longestLoopSeconds(timing) ? Infinity : timing.timeoutSeconds
}

/** One long watch shows a repair. The other workloads then need only the usual proof. */
export function afterRepairTests(change: Change, tests: readonly RepairTest[], timing: Timing): Change {
  const outlasted = Math.max(...tests.map(({ seconds }) => seconds))
  const left = notedIn([change]).flatMap((note) => {
    const test = tests.find(({ id }) => id === note.workload)
    const isOutlasted = Math.min(note.ranSeconds, longestWatch(note, timing)) <= outlasted
    return test?.isOnSameNode
      ? []
      : { ...note, ...(isOutlasted && { ranSeconds: 0 }), ...(test && { ranElsewhere: true }) }
  })
  return { ...change, failedPods: left.length > 0 ? left : undefined }
}

/** Returns the workloads that have failed with a change, and since then have run only where it is not. */
export function neverTried(changes: readonly Change[], pods: PodLookup, around: Surroundings): WorkloadId[] {
  // Other settings, also the old ones, are another change.
  const notes = changes.flatMap((change) =>
    awaitingRepair([change]).filter(({ atMs = 0 }) => !change.isUndone && atMs >= Date.parse(change.since)),
  )
  const failed = notes.filter((note) => blamesChange(note) && around.changed.has(note.node))
  return [...notesByWorkload(failed).keys()].filter((id) => {
    const alive = pods.of(id).filter(isAlive)
    return alive.length > 0 && !alive.some((pod) => isOnChanged(pod, around))
  })
}

/** The scheduler decides where a pod goes, and the fault may be that of one machine. */
export function sayUntested(changes: readonly Change[], pods: PodLookup, { changed }: Surroundings): string[] {
  const notes = notedIn(changes).filter((note) => asksForRepair(note) && blamesChange(note) && changed.has(note.node))
  return [...notesByWorkload(notes)].flatMap(([id, own]) => {
    const nodes = union(own.map(({ node }) => node))
    if (pods.of(id).length === 0 || pods.of(id).some(({ nodeName }) => nodes.includes(nodeName ?? ''))) return []
    return `${id} has not run on ${sayNames(nodes)} since it failed there, so nothing shows a repair of that node`
  })
}
