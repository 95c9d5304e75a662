import { impact } from '../findings/effects.ts'
import { type Finding, failingAt } from '../findings/finding.ts'
import { withSummary } from '../findings/summaries.ts'
import { blamesChange } from '../model/applications.ts'
import { acceptedWorkloads, type Change, union } from '../model/change.ts'
import type { PodRecord } from '../model/pods.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { withoutKind } from '../model/workload-state.ts'
import { awaitingRepair, notesByWorkload } from '../rescue/noted-pods.ts'
import { sayNames } from '../text/lists.ts'
import { isServing } from '../workloads/pod-health.ts'
import { byWorkload } from '../workloads/workload.ts'

/** `leaving` are the pods on the nodes of the plan. */
export function earlierFailuresInPlan(
  changes: readonly Change[],
  leaving: readonly PodRecord[],
  goesDown: (id: WorkloadId) => boolean,
): Finding[] {
  const drained = byWorkload(leaving.filter(isServing))
  const tried = [...notesByWorkload(awaitingRepair(changes))].flatMap(([id, notes]) => {
    if (!drained.has(id) || !notes.every(blamesChange)) return []
    const nodes = sayNames(union(notes.map(({ node }) => node)))
    const again = `${id} has failed on ${nodes}, and this rollout moves it to a changed node again. Without a repair, it`
    const ifRepaired = 'If you have repaired the cause, go ahead, once without --strict'
    if (goesDown(id)) return failingAt('workload', impact('workloadTried', id, `${again} goes down`, ifRepaired))
    const summary = 'failed on changed nodes before; without a repair, their new pods fail again'
    return withSummary(impact('workloadTried', id, `${again} fails there`), summary, [`${withoutKind(id)} (${nodes})`])
  })
  const accepted = acceptedWorkloads(changes).map((id) => {
    const reason = `${id} may go down and stay down: it has failed on changed nodes, and that failure is accepted`
    const summary = 'perhaps down for good, because their failure is accepted'
    return withSummary(impact('outageAccepted', id, reason), summary, [withoutKind(id)])
  })
  return [...accepted, ...tried]
}
