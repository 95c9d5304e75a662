import { type BudgetObstacle, budgetObstacle } from '../drain/budget-obstacle.ts'
import { replicaSetOf } from '../drain/detached.ts'
import {
  selectsPod as isUnderBudget,
  type NodePods,
  type Protection,
  protectionsOf,
} from '../drain/disruption-budgets.ts'
import { selectsPod } from '../drain/filters.ts'
import { lonePrimaryObstacle } from '../drain/lone-primary.ts'
import { operatorOf, operatorWarnings } from '../drain/operator-budgets.ts'
import { startsFirst } from '../drain/start-first.ts'
import { expectedFailure, type Finding, failingAt, warning, withRemedies } from '../findings/finding.ts'
import { withoutPredictions } from '../findings/lists.ts'
import type { Gate } from '../model/gate.ts'
import { groupBy, groupPairs } from '../model/group-by.ts'
import { type BudgetRecord, type PodRecord, podName } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import { sayNames } from '../text/lists.ts'
import { isUnschedulable } from '../workloads/pod-health.ts'
import { ListedPods, type PodLookup } from '../workloads/pod-lookup.ts'
import { byWorkload, isFinished, isReplacedAtOnce, workloadOf } from '../workloads/workload.ts'
import type { ImpactFacts } from './impact-facts.ts'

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

export interface BlockedByBudget {
  readonly budget: BudgetRecord
  readonly nodes: readonly string[]
  /** Its pods that the drains must evict. */
  readonly pods: readonly PodRecord[]
  readonly obstacle: BudgetObstacle
  readonly isCertain: boolean
}

/** The eviction API refuses each pod that several budgets select. */
export interface Overlap {
  readonly budgets: readonly string[]
  readonly pods: readonly [PodRecord, ...PodRecord[]]
}

export interface BudgetForecast {
  readonly blocked: readonly BlockedByBudget[]
  readonly overlaps: readonly Overlap[]
  /** The budgets that block a drain until their operator lifts them, each with that operator. */
  readonly operators: ReadonlyMap<BudgetRecord, string>
}

export function blockingBudgets(
  toDrain: PodsToDrain,
  budgets: readonly BudgetRecord[],
  policy: DrainPolicy,
  gates?: readonly Gate[],
): Finding[] {
  const { blocked, overlaps, operators } = forecastBudgets(toDrain, budgets, policy)
  const findings = [...blocked.map(blocking), ...overlaps.map(overlapping), ...operatorWarnings(operators, gates)]
  return policy.onBlocked === 'force' ? withoutPredictions(findings) : findings
}

/** Finds the disruption budgets that would block the planned drains, however long these wait. */
export function forecastBudgets(
  { pods, moved, tied, guessed, all, unready = [] }: PodsToDrain,
  budgets: readonly BudgetRecord[],
  policy: DrainPolicy,
): BudgetForecast {
  const spared = [...policy.skip, ...policy.waitCompleted]
  const isEvicted = (pod: PodRecord): boolean => !spared.some((selector) => selectsPod(selector, pod))
  const isEvictedFirst = (pod: PodRecord): boolean => !startsFirst(pod, policy) && !moved.has(pod.uid)
  const evicted = pods.flatMap((one) => one.pods.filter(isEvicted).map((pod) => ({ node: one.node, pods: [pod] })))
  // A successor does not help if Kubernetes cannot count it.
  const selected = protectionsOf(budgets, evicted)
  const protects = selected.map((one) =>
    one.budget.syncFailure || one.budget.hasNoLimit
      ? one
      : { ...one, users: one.users.filter(({ pods }) => pods.every(isEvictedFirst)) },
  )
  const broken = unready.filter((pod) => staysUnready(pod, policy))
  const blocksOf = ({ budget, users }: Protection): BlockedByBudget[] => {
    if (users.length === 0) return []
    const counted = all ? withoutReplaced(budget, all) : budget
    const own = missedBy(counted, broken)
    const pods = users.flatMap((one) => one.pods)
    // A StatefulSet creates its next pod only once the last one is Ready. Kubernetes does not expect that pod yet.
    const isStarting = counted.expectedPods - counted.currentHealthy > own.length
    const mayGrow = isStarting && typeof budget.minAvailable === 'number' && !pods.every(replicaSetOf)
    const blocked = [...byNode(users)].flatMap(([node, pods]) => {
      const staying = pods.filter(({ ready, uid }) => ready && tied?.has(uid))
      const obstacleWith = (pods: readonly PodRecord[], { length }: readonly PodRecord[]): BudgetObstacle | null =>
        budgetObstacle({ budget: counted, pods, tied: length, broken: own })
      const obstacle = obstacleWith(pods, staying)
      const started = pods.filter((pod) => pod.ready || pod.hasFailed || staysUnready(pod, policy))
      const sure = staying.filter(({ uid }) => !guessed?.has(uid))
      const isCertain = started.length > 0 && !maySyncAgain(budget) && !mayGrow && obstacleWith(started, sure) !== null
      return obstacle === null ? [] : [{ node, count: staying.length, obstacle, isCertain }]
    })
    // The remedy for the node with the most tied pods also works for the others.
    const [worst] = [...blocked].sort((a, b) => b.count - a.count)
    if (worst === undefined) return []
    const nodes = blocked.map(({ node }) => node)
    return [{ budget, nodes, pods, obstacle: worst.obstacle, isCertain: blocked.some(({ isCertain }) => isCertain) }]
  }
  const known: Protection[] = []
  const lonePrimaries: BlockedByBudget[] = []
  const operators = new Map<BudgetRecord, string>()
  const siblings = all ?? new ListedPods(pods.flatMap((one) => one.pods))
  const shared = budgetsByPod(protects)
  for (const one of protects) {
    const { budget, users } = one
    const own = users.flatMap((user) => user.pods)
    const operator = operatorOf(budget, [...own, ...[...byWorkload(own).keys()].flatMap((id) => siblings.of(id))])
    const lone = lonePrimaryObstacle(budget, own, siblings)
    if (lone) lonePrimaries.push({ budget, nodes: [users[0]?.node ?? ''], pods: own, obstacle: lone, isCertain: true })
    else if (operator === null) known.push(one)
    else if (blocksOf(one).length > 0 || own.some((pod) => shared.get(pod)?.length !== 1))
      operators.set(budget, operator)
  }
  // No successor helps a pod with two budgets.
  const plain = new Set(known.map(({ budget }) => budget))
  const overlaps = overlapsIn(selected.filter(({ budget }) => plain.has(budget)))
  return { blocked: [...known.flatMap(blocksOf), ...lonePrimaries], overlaps, operators }
}

export function blocking({ budget, nodes, obstacle: { code, why, remedies }, isCertain }: BlockedByBudget): Finding {
  const [name, what] = [podName(budget), isCertain ? 'cannot drain' : 'may be unable to drain']
  const reason = `noderoll ${what} ${sayNames(nodes)}: disruption budget ${name} ${why}`
  const finding = withRemedies(warning(code, name, reason), remedies)
  return isCertain ? failingAt('budget', finding) : finding
}

/** With a number in `minAvailable`, Kubernetes also expects the failed and terminating pods that have a successor. */
function withoutReplaced(budget: BudgetRecord, all: PodLookup): BudgetRecord {
  if (typeof budget.minAvailable !== 'number' || budget.expectedPods <= budget.currentHealthy) return budget
  const own = all.where((pod) => isUnderBudget(budget, pod))
  const [ids, living] = [[...byWorkload(own).keys()], own.filter((pod) => !pod.terminating)]
  const hasNoOtherPods = living.filter(({ ready }) => ready).length === budget.currentHealthy
  const isKnown = hasNoOtherPods && ids.length > 0 && ids.every(isReplacedAtOnce)
  return isKnown ? { ...budget, expectedPods: Math.min(budget.expectedPods, living.length) } : budget
}

/** The extra pod of an update can fail while the budget has all its pods. A pod on a dead node can still count as Ready. */
function missedBy(budget: BudgetRecord, broken: readonly PodRecord[]): PodRecord[] {
  const own = broken.filter((pod) => isUnderBudget(budget, pod))
  const placedFirst = own
    .filter(({ ready }) => !ready)
    .sort((a, b) => Number(a.nodeName === null) - Number(b.nodeName === null))
  const missing = Math.max(0, budget.expectedPods - budget.currentHealthy)
  return [...own.filter(({ ready }) => ready), ...placedFirst.slice(0, missing)]
}

/** Other failures can pass, for example while the controller of a pod is being deleted. */
function maySyncAgain({ syncFailure }: BudgetRecord): boolean {
  return syncFailure !== undefined && !syncFailure.includes('does not implement the scale subresource')
}

/** False for a pod that may only be starting. */
function staysUnready({ whyNotReady, ageSeconds }: PodRecord, { timeoutSeconds }: DrainPolicy): boolean {
  return /BackOff/.test(whyNotReady ?? '') || (ageSeconds ?? 0) > timeoutSeconds
}

function byNode(users: readonly NodePods[]): Map<string, PodRecord[]> {
  return groupPairs(users.flatMap(({ node, pods }) => pods.map((pod) => [node, pod] as const)))
}

function budgetsByPod(protects: readonly Protection[]): Map<PodRecord, string[]> {
  return groupPairs(
    protects.flatMap(({ budget, users }) =>
      users.flatMap(({ pods }) => pods.map((pod) => [pod, budget.name] as const)),
    ),
  )
}

function overlapsIn(protects: readonly Protection[]): Overlap[] {
  const budgetsOf = budgetsByPod(protects)
  const shared = [...budgetsOf].flatMap(([pod, budgets]) => (budgets.length > 1 ? pod : []))
  const alike = groupBy(shared, (pod) => [pod.namespace, budgetsOf.get(pod)].join())
  return [...alike.values()].map((pods) => ({ budgets: budgetsOf.get(pods[0]) ?? [], pods }))
}

/** Names one pod for each set of budgets. */
export function overlapping({ budgets, pods: [pod] }: Overlap): Finding {
  const why = `pod ${podName(pod)} has several disruption budgets (${sayNames(budgets)}), which blocks every eviction`
  const remedy = 'Change their selectors, or delete all but the strictest'
  const reason = `noderoll cannot drain ${pod.nodeName}: ${why}`
  return failingAt('budget', expectedFailure('overlappingBudgets', podName(pod), reason, remedy))
}

/** A drain repairs nothing. So even a new pod stays away if it has no node, or if its node is dead. */
export function unreadyPods({ nodes, pods }: Pick<ImpactFacts, 'nodes' | 'pods'>): PodRecord[] {
  const dead = new Set(nodes.flatMap(({ name, ready }) => (ready === 'ready' ? [] : name)))
  return pods.flatMap((pod) => {
    if (isFinished(pod)) return []
    const isStranded = dead.has(pod.nodeName ?? '') && !(pod.terminating && isReplacedAtOnce(workloadOf(pod) ?? ''))
    if (isStranded || isUnschedulable(pod)) return { ...pod, ageSeconds: Infinity }
    return pod.ready || pod.terminating ? [] : pod
  })
}
