import type { PlannedGroup, PlanReport } from '../api/activities.js'
import { inBatches, type PlannedBatch } from '../core/choice/plan-batches.js'

type NotInEveryVersion = 'order' | 'expectedSeconds' | 'notMeasured' | 'batches' | 'batchCount'
type PlanOfAnyVersion = Omit<PlanReport, NotInEveryVersion> & Partial<Pick<PlanReport, NotInEveryVersion>>

/** A plan from an older worker has either `batches` or `order`. Calculates the missing fields. */
export function completePlan(plan: PlanOfAnyVersion): PlanReport {
  const { order = groupsOf(plan.batches ?? []), expectedSeconds = null, notMeasured = [] } = plan
  const { batches, batchCount } = { ...inBatches(order), ...plan }
  return { ...plan, order, expectedSeconds, notMeasured, batches, batchCount }
}

function groupsOf(batches: readonly PlannedBatch[]): PlannedGroup[] {
  const groups: PlannedGroup[] = []
  for (const { pool, recovery, nodes: added } of batches) {
    const last = groups.at(-1)
    const before = last?.pool === pool && last.recovery === recovery ? groups.pop() : undefined
    const nodes = [...(before?.nodes ?? []), ...added]
    groups.push({ pool, recovery, nodes, nodeCount: nodes.length, atOnce: Math.max(before?.atOnce ?? 1, added.length) })
  }
  return groups
}
