import { impact } from '../findings/effects.js'
import { type Finding, failingAt } from '../findings/finding.js'
import { withSummary } from '../findings/summaries.js'
import { blamesChange } from '../model/applications.js'
import { acceptedWorkloads, type Change, union } from '../model/change.js'
import type { PodRecord } from '../model/pods.js'
import type { WorkloadId } from '../model/workload-state.js'
import { withoutKind } from '../model/workload-state.js'
import { awaitingRepair, notesByWorkload } from '../rescue/noted-pods.js'
import { sayNames } from '../text/lists.js'
import { isServing } from '../workloads/pod-health.js'
import { byWorkload } from '../workloads/workload.js'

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
