// A move removes the evidence. So a retry first drains the nodes that have taken the moved pods, and watches these.

import { type Finding, failingAt, impact } from '../findings/finding.js'
import { withSummary } from '../findings/summaries.js'
import type { NotedPod } from '../model/applications.js'
import { acceptedWorkloads, type Change, union } from '../model/change.js'
import type { PodRecord } from '../model/pods.js'
import type { WorkloadId } from '../model/workload-state.js'
import { sayNames } from '../text/lists.js'
import { healthOf, isCreatedSince, isServing, watchSecondsAfter } from '../workloads/pod-health.js'
import type { PodLookup } from '../workloads/pod-lookup.js'
import { isOnChanged, type Surroundings } from '../workloads/surroundings.js'
import { byWorkload, withoutKind } from '../workloads/workload.js'
import { isAlive } from './failing-pods.js'
import { awaitingRepair } from './noted-pods.js'

/** A workload that has failed, and runs on a changed node again. It must outlast the run of its failed pod. */
interface RepairTest {
  readonly id: WorkloadId
  readonly seconds: number
  readonly isProven: boolean
}

export function repairTestsIn(changes: readonly Change[], pods: PodLookup, around: Surroundings): RepairTest[] {
  return [...byItsWorkload(awaitingRepair(changes))].flatMap(([id, notes]) => {
    const longest = Math.max(...notes.map((note) => watchSecondsAfter(note, around.proofSeconds)))
    const seconds = Math.ceil(Math.min(longest, around.timeoutSeconds))
    const testsRepair = (pod: PodRecord): boolean =>
      notes.some(({ node, atMs = 0 }) => pod.nodeName === node || isCreatedSince(pod, atMs, around.nowMs))
    const back = pods.of(id).filter((pod) => isOnChanged(pod, around) && isAlive(pod) && testsRepair(pod))
    const isProven = back.some((pod) => healthOf(pod, { ...around, provenSeconds: seconds }) === 'proven')
    return back.length === 0 ? [] : { id, seconds, isProven }
  })
}

/** The scheduler decides where a pod goes, and the fault may be that of one machine. */
export function sayUntested(notes: readonly NotedPod[], pods: PodLookup, { changed }: Surroundings): string[] {
  return [...byItsWorkload(notes.filter(({ node }) => changed.has(node)))].flatMap(([id, own]) => {
    const nodes = union(own.map(({ node }) => node))
    if (pods.of(id).length === 0 || pods.of(id).some(({ nodeName }) => nodes.includes(nodeName ?? ''))) return []
    return `${id} has not run on ${sayNames(nodes)} since it failed there, so nothing shows a repair of that node`
  })
}

/** One long watch shows a repair. The other workloads then need only the usual proof. */
export function withoutRepaired(change: Change, ids: readonly WorkloadId[]): Change {
  const { failedPods = [] } = change
  const outlasted = Math.max(...failedPods.map((note) => (ids.includes(note.workload) ? note.ranSeconds : 0)))
  const left = failedPods
    .filter(({ workload }) => !ids.includes(workload))
    .map((note) =>
      note.ranSeconds <= watchSecondsAfter({ ranSeconds: outlasted }, 0) ? { ...note, ranSeconds: 0 } : note,
    )
  return { ...change, failedPods: left.length > 0 ? left : undefined }
}

/** `leaving` are the pods on the nodes of the plan. */
export function earlierFailuresInPlan(
  changes: readonly Change[],
  leaving: readonly PodRecord[],
  goesDown: (id: WorkloadId) => boolean,
): Finding[] {
  const drained = byWorkload(leaving.filter(isServing))
  const tried = [...byItsWorkload(awaitingRepair(changes))].flatMap(([id, notes]) => {
    if (!drained.has(id)) return []
    const nodes = sayNames(union(notes.map(({ node }) => node)))
    const again = `${id} has failed on ${nodes}, and this rollout moves it to a changed node again. Without a repair, it`
    const ifRepaired = 'If you have repaired the cause, go ahead, once without --strict'
    if (goesDown(id)) return failingAt('workload', impact('workloadTried', id, `${again} goes down`, ifRepaired))
    const summary = 'failed on changed nodes before; without a repair, their new pods fail again'
    return withSummary(impact('workloadTried', id, `${again} fails there`), summary, [`${withoutKind(id)} (${nodes})`])
  })
  const accepted = acceptedWorkloads(changes).map((id) => {
    const reason = `${id} may go down and stay down: it has failed on changed nodes, and that failure is accepted`
    const summary = 'perhaps down for good, because their failure is accepted'
    return withSummary(impact('outageAccepted', id, reason), summary, [withoutKind(id)])
  })
  return [...accepted, ...tried]
}

function byItsWorkload(notes: readonly NotedPod[]): Map<WorkloadId, NotedPod[]> {
  return new Map(notes.map(({ workload: id }) => [id, notes.filter(({ workload }) => workload === id)]))
}
