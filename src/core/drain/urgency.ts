import { compareNames } from '../cluster/order.ts'
import type { PodRecord } from '../model/pods.ts'
import { type Guards, limitOf } from '../workloads/limit.ts'
import { isServing, isUnschedulable } from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { isPrimary } from '../workloads/primaries.ts'
import { byWorkload, isFinished } from '../workloads/workload.ts'
import { selectsPod } from './disruption-budgets.ts'

/**
 * Why a pod needs room on another node, the most urgent first.
 * - `budget`: its disruption budget would block the drain.
 * - `lastPod`: its workload would be down.
 */
export const URGENCIES = ['budget', 'lastPod', 'none'] as const
export type Urgency = (typeof URGENCIES)[number]

/** Returns the fewest `movable` pods that must run elsewhere, so that all `leaving` pods can go without an outage. */
export function urgentPods(
  movable: readonly PodRecord[],
  leaving: readonly PodRecord[],
  lookup: PodLookup,
  guards: Guards,
): Map<PodRecord, Urgency> {
  const urgent = new Map<PodRecord, Urgency>()
  const staying = new Set(leaving.filter(isServing))
  const nodes = new Set(leaving.map(({ nodeName }) => nodeName))
  for (const [id, own] of byWorkload(movable.filter(isServing))) {
    const all = lookup.of(id).filter((pod) => !isFinished(pod) && !pod.terminating)
    const { by, budget, atOnce } = limitOf(all, guards)
    // An operator may keep its pod until the others have left.
    if (by === 'operator') continue
    const sound = all.filter((pod) => !pod.hasFailed && !isUnschedulable(pod))
    const mayLose = Math.max(0, atOnce(all.length) - (all.length - sound.length))
    const overBudget = budget ? [...staying].filter((pod) => selectsPod(budget, pod)).length - mayLose : 0
    const wouldBeDown = sound.every(({ nodeName }) => nodes.has(nodeName))
    for (const pod of own.sort(inLeavingOrder).slice(0, Math.max(overBudget, wouldBeDown ? 1 : 0))) {
      urgent.set(pod, overBudget > 0 ? 'budget' : 'lastPod')
      staying.delete(pod)
    }
  }
  return urgent
}

/** A Pending pod of a StatefulSet blocks the creation of those with higher numbers. A primary goes last. */
export function inLeavingOrder(a: PodRecord, b: PodRecord): number {
  return Number(isPrimary(a)) - Number(isPrimary(b)) || compareNames(b.name, a.name)
}
