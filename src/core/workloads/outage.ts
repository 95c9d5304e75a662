import { selectsPod as isUnderBudget } from '../drain/disruption-budgets.js'
import { selectsPod } from '../drain/filters.js'
import type { BudgetRecord, PodRecord } from '../model/pods.js'
import type { WorkloadPolicy } from '../model/spec.js'
import { podsAtOnce } from './workload.js'

export interface Guards {
  readonly budgets: readonly BudgetRecord[]
  readonly workloads: WorkloadPolicy
}

/**
 * Returns what keeps a pod of a workload Ready while noderoll evicts all its Ready pods. With `pace`, the drain evicts
 * them one after the other, so their successors must be able to start on another node.
 */
export function guardOf(serving: readonly PodRecord[], { budgets, workloads }: Guards): 'budget' | 'pace' | null {
  // A budget replaces the pace. It can also count the pods of other workloads.
  const budget = budgets.find((one) => serving.every((pod) => isUnderBudget(one, pod)))
  if (budget !== undefined)
    return Math.max(0, budget.currentHealthy - serving.length) < budget.desiredHealthy ? 'budget' : null
  const { recovery, skip, maxUnavailable } = workloads
  if (recovery === 'ignore' || serving.some((pod) => skip.some((selector) => selectsPod(selector, pod)))) return null
  return podsAtOnce(serving.length, maxUnavailable) < serving.length && !shareAClaim(serving) ? 'pace' : null
}

/** True if `drain.startFirst: auto` moves these pods. A budget for a single pod would only block the drain. */
export function needsSuccessors(serving: readonly PodRecord[], guards: Guards): boolean {
  return serving.length === 1 || guardOf(serving, guards) === null
}

/** Another node may get the volume only after the last of these pods has ended. */
function shareAClaim(pods: readonly PodRecord[]): boolean {
  const claims = pods.flatMap((pod) => [...new Set(pod.claims)])
  return new Set(claims).size < claims.length
}
