import { type Finding, note } from '../findings/finding.ts'
import { withSummary } from '../findings/summaries.ts'
import { type Batch, type BatchNode, batchNodeName } from '../model/batch.ts'
import { type BudgetRecord, type PodRecord, podName, selectsLabels } from '../model/pods.ts'
import { counted, sayNames } from '../text/lists.ts'
import { budgetsNear } from './budget-index.ts'

/** The pods of one node at the time when its batch is planned. */
export interface NodePods {
  readonly node: string
  readonly pods: readonly PodRecord[]
}

export interface Protection {
  readonly budget: BudgetRecord
  readonly users: readonly NodePods[]
}

/** A disruption budget without a selector protects no pod. An empty selector protects every pod of the namespace. */
export function selectsPod(budget: BudgetRecord, pod: Pick<PodRecord, 'namespace' | 'labels'>): boolean {
  const { namespace, selector } = budget
  return namespace === pod.namespace && selector !== null && selectsLabels(selector, pod.labels)
}

/** True if the budget keeps even a pod that is not Ready. */
export function keepsUnhealthy({ allowsUnhealthy, currentHealthy, desiredHealthy }: BudgetRecord): boolean {
  return !allowsUnhealthy && currentHealthy < Math.max(1, desiredHealthy)
}

/** Such a budget would let a working pod go. Kubernetes still refuses to evict its broken one. */
export function needsNoPod({ expectedPods, desiredHealthy }: BudgetRecord): boolean {
  return expectedPods > 0 && desiredHealthy === 0
}

/** Returns the pods of each budget that does not allow all their evictions now, and those with several budgets. */
export function refusedByBudgets(pods: readonly PodRecord[], budgets: readonly BudgetRecord[]): PodRecord[] {
  const guarded = pods.filter(needsItsBudget)
  return guarded.filter((pod) => {
    const [budget, second] = budgets.filter((one) => selectsPod(one, pod))
    if (budget === undefined || second !== undefined) return second !== undefined
    if (!pod.ready) return keepsUnhealthy(budget)
    return guarded.filter((one) => one.ready && selectsPod(budget, one)).length > budget.disruptionsAllowed
  })
}

/** True if the budget can never allow an eviction, because it needs all its pods to be healthy. */
export function isHopeless(budget: BudgetRecord): boolean {
  const { expectedPods, currentHealthy, desiredHealthy, disruptionsAllowed } = budget
  const needsAll = currentHealthy >= expectedPods && desiredHealthy >= expectedPods
  return expectedPods > 0 && disruptionsAllowed === 0 && needsAll
}

/** After a successful rollout, an operator or a successor has lifted these budgets, unless a drain was `forced` past them. */
export function passedBudgets(findings: readonly Finding[], forced: readonly string[]): Finding[] {
  const codes = ['budgetNeverAllows', 'budgetNeedsNode', 'budgetUnhealthy', 'budgetNotComputed', 'budgetOfOperator']
  return findings.filter(({ code, subject }) => codes.includes(code) && !forced.includes(subject))
}

/** Removes nodes from the batch if a disruption budget allows too few evictions to drain them at the same time. */
export function withoutSharedBudgets(
  batch: Batch,
  podsOf: readonly NodePods[],
  budgets: readonly BudgetRecord[],
  draining: readonly NodePods[] = [],
  mayWait = draining.length === 0,
): { readonly batch: Batch; readonly notes: readonly Finding[] } {
  const protects = protectionsOf(budgets, [...draining, ...podsOf]).filter(({ users }) => users.length > 0)
  const drained = new Set(draining.map(({ node }) => node))
  const together: BatchNode[] = []
  const notes: Finding[] = []
  for (const node of batch.nodes) {
    const name = batchNodeName(node)
    const clash = protects.find(({ budget, users }) => {
      const others = users.filter((one) => drained.has(one.node))
      // The first node with protected pods stays in the batch. Its drain can wait until the budget allows evictions.
      const mayStay = others.length === 0 && mayWait
      const own = users.filter((one) => one.node === name)
      return own.length > 0 && !mayStay && podCount([...others, ...own]) > budget.disruptionsAllowed
    })
    if (clash === undefined) {
      together.push(node)
      drained.add(name)
    } else {
      const { budget, users } = clash
      const others = users.flatMap((one) => (drained.has(one.node) ? [one.node] : []))
      const first = others.length === 0 ? '' : `the drain of ${sayNames(others)}, and `
      const allows = `which allows ${counted(budget.disruptionsAllowed, 'eviction')} now`
      notes.push(note('sharedBudget', name, `${first}disruption budget ${podName(budget)}, ${allows}`))
    }
  }
  return { batch: { ...batch, nodes: together }, notes }
}

/** Returns one sentence for each disruption budget that slows the drains of nodes which may change together. */
export function sharedBudgets(podsOf: readonly NodePods[], budgets: readonly BudgetRecord[]): Finding[] {
  return protectionsOf(budgets, podsOf).flatMap(({ budget, users }) => {
    if (users.length < 2 || podCount(users) <= budget.disruptionsAllowed || isHopeless(budget)) return []
    const share = `the drains of ${sayNames(users.map(({ node }) => node))} may wait for each other: they share disruption budget`
    const evictions = `${counted(budget.disruptionsAllowed, 'eviction')} at a time`
    const one = note('sharedBudget', podName(budget), `${share} ${podName(budget)}, which allows ${evictions}`)
    return withSummary(one, `${share}s that each allow ${evictions}`)
  })
}

/** Returns each budget with its users, without comparing each budget with each pod. */
export function protectionsOf(budgets: readonly BudgetRecord[], podsOf: readonly NodePods[]): Protection[] {
  const near = new Map(budgets.map((budget) => [budget, [] as NodePods[]]))
  for (const one of podsOf) for (const budget of budgetsNear(one.pods, budgets)) near.get(budget)?.push(one)
  return budgets.map((budget) => ({ budget, users: usersOf(budget, near.get(budget) ?? []) }))
}

/** Returns the nodes with pods that this disruption budget protects. `pods` contains only these pods. */
export function usersOf(budget: BudgetRecord, podsOf: readonly NodePods[]): NodePods[] {
  return podsOf
    .map(({ node, pods }) => ({ node, pods: pods.filter((pod) => needsItsBudget(pod) && selectsPod(budget, pod)) }))
    .filter(({ pods }) => pods.length > 0)
}

function podCount(users: readonly NodePods[]): number {
  return users.flatMap(({ pods }) => pods).length
}

/** True if a disruption budget can block the eviction of this pod. Budgets do not protect pending or finished pods. */
function needsItsBudget({ mirror, terminating, phase, controller }: PodRecord): boolean {
  const stays = mirror || controller?.kind === 'DaemonSet'
  return !stays && !terminating && !['Pending', 'Succeeded', 'Failed'].includes(phase)
}
