import { expectedFailure, type Finding, failingAt } from '../findings/finding.js'
import { withoutPredictions } from '../findings/lists.js'
import { type BudgetRecord, type PodRecord, podName } from '../pods.js'
import { sayNames } from '../progress.js'
import type { DrainPolicy } from '../spec.js'
import { hopelessBudget, isHopeless, type NodePods, usersOf } from './disruption-budgets.js'
import { selectsPod } from './filters.js'
import { startsFirst } from './start-first.js'

export interface PodsToDrain {
  readonly pods: readonly NodePods[]
  /** False if noderoll may not have read all pods of the drained nodes. */
  readonly isComplete: boolean
  /** The UIDs of the pods that `drain.startFirst: auto` will move. */
  readonly moved: ReadonlySet<string>
}

/** Finds the disruption budgets that would block the planned drains, however long these wait. */
export function blockingBudgets(
  { pods, isComplete, moved }: PodsToDrain,
  budgets: readonly BudgetRecord[],
  policy: DrainPolicy,
): Finding[] {
  const spared = [...policy.skip, ...policy.waitCompleted]
  const isEvictedFirst = (pod: PodRecord): boolean =>
    !startsFirst(pod, policy) && !moved.has(pod.uid) && !spared.some((selector) => selectsPod(selector, pod))
  const evicted = pods.flatMap((one) => one.pods.filter(isEvictedFirst).map((pod) => ({ node: one.node, pods: [pod] })))
  const byNamespace = new Map(budgets.map(({ namespace }) => [namespace, [] as NodePods[]]))
  for (const one of evicted) byNamespace.get(one.pods[0]?.namespace ?? '')?.push(one)
  const protects = budgets.map((budget) => ({
    budget,
    users: usersOf(budget, byNamespace.get(budget.namespace) ?? []),
  }))
  const hopeless = protects
    .filter(({ budget, users }) => isHopeless(budget) && (users.length > 0 || !isComplete))
    .map(({ budget, users }) => {
      const found = hopelessBudget(budget, [...new Set(users.map(({ node }) => node))])
      return users.length > 0 ? failingAt('budget', found) : found
    })
  const findings = [...hopeless, ...overlaps(protects).map((one) => failingAt('budget', one))]
  return policy.onBlocked === 'force' ? withoutPredictions(findings) : findings
}

/** The eviction API refuses each pod that several budgets select. Names one pod for each set of budgets. */
function overlaps(
  protects: readonly { readonly budget: BudgetRecord; readonly users: readonly NodePods[] }[],
): Finding[] {
  const budgetsOf = new Map<PodRecord, string[]>()
  for (const { budget, users } of protects)
    for (const pod of users.flatMap(({ pods }) => pods))
      budgetsOf.set(pod, [...(budgetsOf.get(pod) ?? []), budget.name])
  const lines = new Map<string, Finding>()
  for (const [pod, names] of budgetsOf) {
    const key = [pod.namespace, ...names].join()
    if (names.length < 2 || lines.has(key)) continue
    const why = `pod ${podName(pod)} has several disruption budgets (${sayNames(names)}), which blocks every eviction`
    lines.set(
      key,
      expectedFailure(
        'overlappingBudgets',
        podName(pod),
        `noderoll cannot drain ${pod.nodeName}: ${why}`,
        'Change their selectors, or delete all but one',
      ),
    )
  }
  return [...lines.values()]
}
