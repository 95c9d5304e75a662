import { plannedChanges } from '../../core/change/planned.ts'
import { inheritedRules } from '../../core/change/rules.ts'
import { type Finding, isRefusal } from '../../core/findings/finding.ts'
import { fasterLimit, fasterNote } from '../../core/forecast/faster-limit.ts'
import { workloadPolicy } from '../../core/workloads/workload.ts'
import { withPauses } from '../run/with-pauses.ts'
import type { PlanInput } from './check-input.ts'

/** Names the flag that shortens a long rollout. `found` has the results of all other checks. */
export async function fasterInPlan(input: PlanInput, found: readonly Finding[]): Promise<Finding[]> {
  const { step, spec, facts, rollout, plan, works, workloads, readBudgets } = input
  if (works.length === 0 || !spec.rollout || spec.workerLimit !== undefined || spec.job?.undo) return []
  const isInTrouble =
    found.some((one) => isRefusal(one) || one.fails !== undefined) ||
    facts.changes.some(({ failure }) => failure !== null)
  // With stages or windows, the plan has another estimate, which consists mostly of waits.
  const isSteered = (inheritedRules(plannedChanges(spec, facts), spec) ?? spec.steering) !== undefined
  if (isInTrouble || isSteered) return []
  const search = fasterLimit({
    rollout,
    groups: plan.groups,
    nodeSeconds: facts.record.value.nodeSeconds,
    nodes: facts.nodes,
    pods: workloads.pods,
    capacity: workloads.capacity ?? [],
    policy: spec.drain,
    workloads: workloadPolicy(spec),
    budgets: workloads.disturbed.length > 0 ? await readBudgets() : [],
  })
  const faster = await withPauses(step.attempt, search)
  return faster === null ? [] : [fasterNote(faster)]
}
