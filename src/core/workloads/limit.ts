// What limits the loss of a workload's pods. The plan, the choice, the drain and the judgement all ask here.

import { budgetsNear } from '../drain/budget-index.ts'
import { selectsPod as isUnderBudget } from '../drain/disruption-budgets.ts'
import { operatorOf } from '../drain/operator-budgets.ts'
import type { BudgetRecord, PodRecord } from '../model/pods.ts'
import type { WorkloadPolicy } from '../model/spec.ts'
import { isWatched } from '../offer/offer-of-node.ts'
import { isFinished, podsAtOnce } from './workload.ts'

export interface Guards {
  readonly budgets: readonly BudgetRecord[]
  readonly workloads: WorkloadPolicy
}

export interface Limit {
  /** `spec` means `workloads.maxUnavailable`. With `operator`, noderoll cannot know when an eviction is allowed. */
  readonly by: 'budget' | 'operator' | 'spec' | 'nothing'
  /** The budget that selects all its pods. The API server enforces it for each eviction. */
  readonly budget?: BudgetRecord
  /** How many pods may be unavailable together, if the workload has this many. */
  atOnce(size: number): number
}

/** `pods` are those of one workload, on all nodes. */
export function limitOf(pods: readonly PodRecord[], { budgets, workloads }: Guards): Limit {
  const present = pods.filter((pod) => !isFinished(pod))
  const own = budgetsNear(present, budgets).filter((one) => present.some((pod) => isUnderBudget(one, pod)))
  const budget = own.find((one) => present.every((pod) => isUnderBudget(one, pod)))
  const hasOperator = own.some((one) => operatorOf(one, present) !== null)
  if (budget !== undefined)
    return {
      by: hasOperator ? 'operator' : 'budget',
      budget,
      atOnce: () => budget.expectedPods - budget.desiredHealthy,
    }
  const isSkipped = present.length > 0 && !present.some((pod) => isWatched(pod, workloads))
  if (isSkipped) return { by: hasOperator ? 'operator' : 'nothing', atOnce: (size) => size }
  return { by: hasOperator ? 'operator' : 'spec', atOnce: (size) => podsAtOnce(size, workloads.maxUnavailable) }
}

/** With a number in `minAvailable`, Kubernetes also expects each detached or terminating pod. This leaves them out. */
export function ownLoss({ budget, atOnce }: Limit, size: number): number {
  return Math.min(atOnce(size), typeof budget?.minAvailable === 'number' ? size - budget.minAvailable : size)
}

/** True if the limit keeps one of these pods Ready until another one has returned. */
export function keepsOneOf(serving: readonly PodRecord[], { budget, atOnce }: Limit): boolean {
  if (budget?.hasNoLimit) return true
  // A budget can also count the pods of other workloads.
  if (budget !== undefined) return Math.max(0, budget.currentHealthy - serving.length) < budget.desiredHealthy
  return atOnce(serving.length) < serving.length && !shareOneNode(serving)
}

/** True if `drain.startFirst: auto` moves these pods. A budget for a single pod would only block the drain. */
export function needsSuccessors(serving: readonly PodRecord[], guards: Guards): boolean {
  return serving.length === 1 || !keepsOneOf(serving, limitOf(serving, guards))
}

/** Returns the volume claims of the due pods that other pods of the workload use too. */
export function sharedVolumes({ pods, due }: Readonly<Record<'pods' | 'due', readonly PodRecord[]>>): string[] {
  const own = new Set(due.flatMap(({ claims }) => claims))
  const used = pods.filter((pod) => !isFinished(pod)).flatMap(({ claims }) => claims)
  return [...own].filter((claim) => used.indexOf(claim) !== used.lastIndexOf(claim))
}

/** Another node may get such a volume only after the last of these pods has ended. So they leave together. */
function shareOneNode(pods: readonly PodRecord[]): boolean {
  const mayUseManyNodes = pods.every(({ volumes }) => volumes?.some(({ servesManyNodes }) => servesManyNodes))
  return sharedVolumes({ pods, due: pods }).length > 0 && !mayUseManyNodes
}
