import { type NodePods, withoutSharedBudgets } from '../../core/drain/disruption-budgets.ts'
import type { Finding } from '../../core/findings/finding.ts'
import { type Batch, batchNodeName, isDrained, type RunningNode } from '../../core/model/batch.ts'
import { isMaintenance } from '../../core/model/node-drain.ts'
import type { BudgetRecord } from '../../core/model/pods.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { Step } from '../run/define-step.ts'
import type { WorkloadReader } from '../workloads/workload-reader.ts'

const LISTS_AT_ONCE = 10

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
  reader: WorkloadReader,
  isPaced: (budget: BudgetRecord) => boolean = () => false,
): (batch: Batch, mayWait: boolean) => Promise<{ readonly batch: Batch; readonly notes: readonly Finding[] }> {
  const draining = running.flatMap(({ node, isDraining }) => (isDraining && node !== null ? [node] : []))
  const pods = new Map<string, NodePods>()
  return async (batch, mayWait) => {
    const drained = batch.nodes.filter(isDrained).map(batchNodeName)
    // All nodes of a maintenance are cordoned already, so a wait for a budget costs nothing.
    const mayBlock = !isMaintenance(step.spec?.job?.drain) && drained.length > 0 && drained.length + running.length > 1
    const budgets = mayBlock ? (await budgetsOn(step, reader, drained)).filter((one) => !isPaced(one)) : []
    if (budgets.length === 0) return { batch, notes: [] }
    const unread = [...draining, ...drained].filter((node) => !pods.has(node))
    for (const found of await podsOf(step, unread)) pods.set(found.node, found)
    const podsOn = (nodes: readonly string[]) => nodes.flatMap((node) => pods.get(node) ?? [])
    return withoutSharedBudgets(batch, podsOn(drained), budgets, podsOn(draining), mayWait)
  }
}

/** Returns the budgets of the namespaces that have a pod on these nodes. */
export async function budgetsOn(
  { connections, attempt }: Step,
  reader: WorkloadReader,
  nodes: readonly string[],
): Promise<BudgetRecord[]> {
  const pods = await connections.cluster.allPods('recent', attempt.signal)
  return reader.budgetsFor(nodes.flatMap((node) => pods.on(node)))
}

export function podsOf({ connections: { cluster }, attempt: { signal } }: Step, nodes: readonly string[]) {
  return inParallel(nodes, LISTS_AT_ONCE, async (node) => ({ node, pods: await cluster.podsOn(node, signal) }))
}
