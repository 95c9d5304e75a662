import { plannedChanges } from '../../core/change/planned.ts'
import { startsFirst } from '../../core/drain/start-first.ts'
import type { Finding } from '../../core/findings/finding.ts'
import { earlierFailuresInPlan } from '../../core/forecast/earlier-failures.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { silencedChecks } from '../../core/safety/silenced-checks.ts'
import { isServing } from '../../core/workloads/pod-health.ts'
import type { PlanInput } from './check-input.ts'

/** What an earlier failure of the open changes means for this rollout. */
export function retryInPlan({ spec, facts, workloads }: PlanInput): Finding[] {
  if (facts.changes.length === 0) return []
  const { disturbed, findings, pods, moved } = workloads
  const endsFirst = (pod: PodRecord): boolean => !moved.has(pod.uid) && !startsFirst(pod, spec.drain)
  const changes = plannedChanges(spec, facts)
  const ofWorkloads = earlierFailuresInPlan(changes, disturbed, (id) => {
    // The plan lists only the first outages of each kind.
    const isListed = findings.some(({ code, subject }) => code === 'workloadDown' && subject === id)
    const serving = pods.of(id).filter(isServing)
    return isListed || (serving.length === 1 && serving.every(endsFirst))
  })
  return [...ofWorkloads, ...(spec.job?.undo ? [] : silencedChecks(changes, spec.limits.mayLose))]
}
