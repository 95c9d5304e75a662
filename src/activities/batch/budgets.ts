import { type Batch, batchNodeName, isDrained, type RunningNode } from '../../core/choice/batch.js'
import {
  isHopeless,
  type NodePods,
  sayHopeless,
  sharedBudgets,
  usersOf,
  withoutSharedBudgets,
} from '../../core/drain/disruption-budgets.js'
import { startsFirst } from '../../core/drain/start-first.js'
import type { BudgetRecord, PodRecord } from '../../core/pods.js'
import type { DrainPolicy } from '../../core/spec.js'
import { inParallel } from '../../ports/in-parallel.js'
import type { Step } from '../run/define-step.js'

const LISTS_AT_ONCE = 10
/** Maximum number of nodes whose pods noderoll reads for a plan. */
const MOST_NODES = 50

export type ReadBudgets = () => Promise<readonly BudgetRecord[]>

/** Returns a function that lists the disruption budgets of the cluster only at its first call. */
export function budgetReader({ connections, attempt }: Step): ReadBudgets {
  let budgets: Promise<readonly BudgetRecord[]> | null = null
  return () => {
    budgets ??= connections.cluster.budgets(null, attempt.signal)
    return budgets
  }
}

/** Returns a function that removes nodes from a batch if a shared disruption budget would block their drains. */
export function budgetCheck(
  step: Step,
  running: readonly RunningNode[],
  readBudgets: ReadBudgets,
): (batch: Batch, mayWait: boolean) => Promise<{ readonly batch: Batch; readonly notes: readonly string[] }> {
  const draining = running.flatMap(({ node, isDraining }) => (isDraining && node !== null ? [node] : []))
  const pods = new Map<string, NodePods>()
  return async (batch, mayWait) => {
    const drained = batch.nodes.filter(isDrained).map(batchNodeName)
    const mayBlock = drained.length > 0 && drained.length + running.length > 1
    const budgets = mayBlock ? await readBudgets() : []
    if (budgets.length === 0) return { batch, notes: [] }
    const unread = [...draining, ...drained].filter((node) => !pods.has(node))
    for (const found of await podsOf(step, unread)) pods.set(found.node, found)
    const podsOn = (nodes: readonly string[]) => nodes.flatMap((node) => pods.get(node) ?? [])
    return withoutSharedBudgets(batch, podsOn(drained), budgets, podsOn(draining), mayWait)
  }
}

/**
 * Finds disruption budgets that block every drain (`warnings`), and those that block parallel drains (`notes`).
 * `moved` has the UIDs of the pods that `drain.startFirst: auto` will move.
 */
export async function budgetsInPlan(
  step: Step,
  names: readonly string[],
  policy: DrainPolicy,
  moved: ReadonlySet<string>,
  readBudgets: ReadBudgets,
): Promise<{ readonly warnings: readonly string[]; readonly notes: readonly string[] }> {
  const budgets = names.length === 0 ? [] : await readBudgets()
  if (budgets.length === 0) return { warnings: [], notes: [] }
  const pods = await podsOf(step, names.slice(0, MOST_NODES))
  const isEvictedFirst = (pod: PodRecord): boolean => !startsFirst(pod, policy) && !moved.has(pod.uid)
  const evictedFirst = pods.map((one) => ({ ...one, pods: one.pods.filter(isEvictedFirst) }))
  const isWhole = names.length <= MOST_NODES
  return {
    warnings: budgets.filter(isHopeless).flatMap((budget) => {
      const held = usersOf(budget, evictedFirst).map(({ node }) => node)
      // If noderoll has not read the pods of all nodes, always warn: the budget may protect pods on the other nodes.
      return held.length > 0 || !isWhole ? [sayHopeless(budget, held)] : []
    }),
    notes: sharedBudgets(pods, budgets),
  }
}

export function podsOf({ connections: { cluster }, attempt: { signal } }: Step, nodes: readonly string[]) {
  return inParallel(nodes, LISTS_AT_ONCE, async (node) => ({ node, pods: await cluster.podsOn(node, signal) }))
}
