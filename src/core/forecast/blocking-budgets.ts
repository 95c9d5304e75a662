import { type BudgetObstacle, budgetObstacle } from '../drain/budget-obstacle.js'
import {
  selectsPod as isUnderBudget,
  type NodePods,
  type Protection,
  protectionsOf,
} from '../drain/disruption-budgets.js'
import { selectsPod } from '../drain/filters.js'
import { lonePrimaryObstacle } from '../drain/lone-primary.js'
import { operatorOf, operatorWarnings } from '../drain/operator-budgets.js'
import { startsFirst } from '../drain/start-first.js'
import { expectedFailure, type Finding, failingAt, warning, withRemedies } from '../findings/finding.js'
import { withoutPredictions } from '../findings/lists.js'
import type { Gate } from '../model/gate.js'
import { type BudgetRecord, type PodRecord, podName } from '../model/pods.js'
import type { DrainPolicy } from '../model/spec.js'
import { sayNames } from '../text/lists.js'
import { ListedPods, type PodLookup } from '../workloads/pod-lookup.js'
import { byWorkload } from '../workloads/workload.js'

export interface PodsToDrain {
  readonly pods: readonly NodePods[]
  /** The UIDs of the pods that `drain.startFirst: auto` will move. */
  readonly moved: ReadonlySet<string>
  /** The UIDs of the pods that no other node can run. */
  readonly tied?: ReadonlySet<string>
  /** The UIDs of the tied pods that may still find room. */
  readonly guessed?: ReadonlySet<string>
  /** Default: only those in `pods`. */
  readonly all?: PodLookup
  /** The pods of the cluster that are not Ready, and that the rollout gives no node. */
  readonly unready?: readonly PodRecord[]
}

/** Finds the disruption budgets that would block the planned drains, however long these wait. */
export function blockingBudgets(
  { pods, moved, tied, guessed, all, unready = [] }: PodsToDrain,
  budgets: readonly BudgetRecord[],
  policy: DrainPolicy,
  gates?: readonly Gate[],
): Finding[] {
  const spared = [...policy.skip, ...policy.waitCompleted]
  const isEvictedFirst = (pod: PodRecord): boolean =>
    !startsFirst(pod, policy) && !moved.has(pod.uid) && !spared.some((selector) => selectsPod(selector, pod))
  const evicted = pods.flatMap((one) => one.pods.filter(isEvictedFirst).map((pod) => ({ node: one.node, pods: [pod] })))
  const protects = protectionsOf(budgets, evicted)
  const broken = unready.filter((pod) => staysUnready(pod, policy))
  const findingsOf = ({ budget, users }: Protection): Finding[] => {
    if (users.length === 0) return []
    const own = missedBy(budget, broken)
    const blocked = [...byNode(users)].flatMap(([node, pods]) => {
      const staying = pods.filter(({ ready, uid }) => ready && tied?.has(uid))
      const obstacleWith = ({ length }: readonly PodRecord[]): BudgetObstacle | null =>
        budgetObstacle({ budget, pods, tied: length, broken: own })
      const obstacle = obstacleWith(staying)
      const isCertain = obstacleWith(staying.filter(({ uid }) => !guessed?.has(uid))) !== null
      return obstacle === null ? [] : [{ node, count: staying.length, obstacle, isCertain }]
    })
    // The remedy for the node with the most tied pods also works for the others.
    const [worst] = [...blocked].sort((a, b) => b.count - a.count)
    if (worst === undefined) return []
    const nodes = sayNames(blocked.map(({ node }) => node))
    return blocked.some(({ isCertain }) => isCertain)
      ? [failingAt('budget', blocking(budget, `cannot drain ${nodes}`, worst.obstacle))]
      : [blocking(budget, `may be unable to drain ${nodes}`, worst.obstacle)]
  }
  const known: Protection[] = []
  const lonePrimaries: Finding[] = []
  const operators = new Map<BudgetRecord, string>()
  const siblings = all ?? new ListedPods(pods.flatMap((one) => one.pods))
  const shared = budgetsByPod(protects)
  for (const one of protects) {
    const own = one.users.flatMap((user) => user.pods)
    const operator = operatorOf(one.budget, [...own, ...[...byWorkload(own).keys()].flatMap((id) => siblings.of(id))])
    const lone = lonePrimaryObstacle(one.budget, own, siblings)
    if (lone !== null) lonePrimaries.push(blocking(one.budget, `cannot drain ${one.users[0]?.node}`, lone))
    else if (operator === null) known.push(one)
    else if (findingsOf(one).length > 0 || own.some((pod) => shared.get(pod)?.length !== 1))
      operators.set(one.budget, operator)
  }
  const findings = [
    ...known.flatMap(findingsOf),
    ...[...lonePrimaries, ...overlaps(known)].map((one) => failingAt('budget', one)),
    ...operatorWarnings(operators, gates),
  ]
  return policy.onBlocked === 'force' ? withoutPredictions(findings) : findings
}

function blocking(budget: BudgetRecord, what: string, { code, why, remedies }: BudgetObstacle): Finding {
  const name = podName(budget)
  return withRemedies(warning(code, name, `noderoll ${what}: disruption budget ${name} ${why}`), remedies)
}

/** The extra pod of an update can stay Pending while the budget has all its pods. */
function missedBy(budget: BudgetRecord, broken: readonly PodRecord[]): PodRecord[] {
  const own = broken.filter((pod) => isUnderBudget(budget, pod))
  const placed = own.filter(({ nodeName }) => nodeName !== null)
  const missing = Math.max(0, budget.expectedPods - budget.currentHealthy - placed.length)
  return [...placed, ...own.filter(({ nodeName }) => nodeName === null).slice(0, missing)]
}

/** False for a pod that may only be starting. */
function staysUnready({ whyNotReady, ageSeconds }: PodRecord, { timeoutSeconds }: DrainPolicy): boolean {
  return /BackOff/.test(whyNotReady ?? '') || (ageSeconds ?? 0) > timeoutSeconds
}

function byNode(users: readonly NodePods[]): Map<string, PodRecord[]> {
  const groups = new Map<string, PodRecord[]>()
  for (const { node, pods } of users) groups.set(node, [...(groups.get(node) ?? []), ...pods])
  return groups
}

function budgetsByPod(protects: readonly Protection[]): Map<PodRecord, string[]> {
  const budgetsOf = new Map<PodRecord, string[]>()
  for (const { budget, users } of protects)
    for (const pod of users.flatMap(({ pods }) => pods))
      budgetsOf.set(pod, [...(budgetsOf.get(pod) ?? []), budget.name])
  return budgetsOf
}

/** The eviction API refuses each pod that several budgets select. Names one pod for each set of budgets. */
function overlaps(protects: readonly Protection[]): Finding[] {
  const lines = new Map<string, Finding>()
  for (const [pod, names] of budgetsByPod(protects)) {
    const key = [pod.namespace, ...names].join()
    if (names.length < 2 || lines.has(key)) continue
    const why = `pod ${podName(pod)} has several disruption budgets (${sayNames(names)}), which blocks every eviction`
    lines.set(
      key,
      expectedFailure(
        'overlappingBudgets',
        podName(pod),
        `noderoll cannot drain ${pod.nodeName}: ${why}`,
        'Change their selectors, or delete all but the strictest',
      ),
    )
  }
  return [...lines.values()]
}
