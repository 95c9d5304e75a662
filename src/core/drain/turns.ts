import type { Finding } from '../findings/finding.ts'
import type { Batch } from '../model/batch.ts'
import type { BudgetRecord } from '../model/pods.ts'
import { type NodePods, withoutSharedBudgets } from './disruption-budgets.ts'

/**
 * Keeps the waiting nodes whose drains the disruption budgets allow now (VMSS-14). `ahead` has the pods that are still
 * on the nodes before them. With `isAlone`, no node is before them, so only its own drain can wait for a budget.
 */
export function whoseTurn(
  waiting: Batch,
  podsOf: readonly NodePods[],
  budgets: readonly BudgetRecord[],
  ahead: readonly NodePods[],
  isAlone: boolean,
): { readonly batch: Batch; readonly notes: readonly Finding[] } {
  // A node that waits here stays in service, and keeps the whole time limit of its drain.
  const usedUp = isAlone ? [] : budgets.filter(({ disruptionsAllowed }) => disruptionsAllowed === 0)
  const open = withoutSharedBudgets(waiting, podsOf, usedUp, ahead, false)
  const { batch, notes } = withoutSharedBudgets(open.batch, podsOf, budgets, ahead, true)
  return { batch, notes: [...open.notes, ...notes] }
}
