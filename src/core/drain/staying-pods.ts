// What a change has broken must not block its undo. Such pods stay on their node, and end with their machine.

import { type BudgetRecord, hasVolume, type PodRecord, podName } from '../model/pods.ts'
import { withoutScratch } from '../model/scratch.ts'
import { sayNames } from '../text/lists.ts'
import { isAvailable, keepsFailing, type Timing } from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { isReplacedAtOnce, workloadOf } from '../workloads/workload.ts'
import { selectsPod } from './disruption-budgets.ts'
import type { PodStanding } from './standing.ts'
import { mayStopFirst } from './way-to-move.ts'

interface UndoFacts extends Timing {
  readonly erasesDisk: boolean
  /** The UIDs of the pods that the API server has refused for a while. A webhook that only moves is back by then. */
  readonly stalling: ReadonlySet<string>
}

export function staysInUndo({ pod, standing }: PodStanding, facts: UndoFacts): boolean {
  if (standing.kind === 'later')
    return mayStopFirst(pod) && standing.isWebhookDown === true && facts.stalling.has(pod.uid)
  return standing.kind === 'held' && !pod.ready && keepsFailing(pod, facts) && !wouldLoseCopy(pod, facts)
}

/** While no member works, evictions would cost a store its data or its quorum. A restart in place costs neither. */
export function isOfBrokenStore(pod: PodRecord, all: PodLookup, timing: Timing): boolean {
  const id = workloadOf(pod) ?? ''
  const isStore = !isReplacedAtOnce(id) && all.of(id).length > 1
  return (
    isStore &&
    !wouldLoseCopy(pod, { erasesDisk: false }) &&
    pod.hasStarted &&
    !pod.ready &&
    keepsFailing(pod, timing) &&
    !all.of(id).some((one) => isAvailable(one, timing))
  )
}

/** For the plan: a budget keeps a broken pod in an undo only if that pod would lose a copy. `erased` names nodes. */
export function budgetsInUndo(
  budgets: readonly BudgetRecord[],
  drained: readonly PodRecord[],
  erased: ReadonlySet<string>,
): BudgetRecord[] {
  const kept = drained.filter((pod) => !pod.ready && wouldLoseCopy(pod, { erasesDisk: erased.has(pod.nodeName ?? '') }))
  return budgets.map((one) => (kept.some((pod) => selectsPod(one, pod)) ? one : { ...one, allowsUnhealthy: true }))
}

/** True for the member of a store that has its data in an emptyDir. */
export function mayKeepCopy(pod: PodRecord): boolean {
  return pod.hasStarted && pod.emptyDir && !hasVolume(pod) && !isReplacedAtOnce(workloadOf(pod) ?? '')
}

/** An emptyDir in memory does not even survive a restart in place. */
function wouldLoseCopy(pod: PodRecord, { erasesDisk }: Pick<UndoFacts, 'erasesDisk'>): boolean {
  const onDisk = withoutScratch(pod.memoryPaths).length > 0 ? withoutScratch(pod.emptyDirPaths) : pod.emptyDirPaths
  const isInMemory = !onDisk?.length
  return mayKeepCopy(pod) && (erasesDisk || isInMemory)
}

export function sayStaying(pods: readonly PodRecord[], node: string): string {
  return `the undo left pod ${sayNames(pods.map(podName))} on ${node} until its machine stopped, because no safe eviction was possible`
}
