import { plannedChanges } from '../../core/change/planned.js'
import { startsFirst } from '../../core/drain/start-first.js'
import type { Finding } from '../../core/findings/finding.js'
import { earlierFailuresInPlan } from '../../core/forecast/earlier-failures.js'
import type { PodRecord } from '../../core/model/pods.js'
import { isServing } from '../../core/workloads/pod-health.js'
import type { PlanInput } from './check-input.js'

/** What an earlier failure of the open changes means for the workloads in this rollout. */
export function retryInPlan({ spec, facts, workloads }: PlanInput): Finding[] {
  if (facts.changes.length === 0) return []
  const { disturbed, findings, pods, moved } = workloads
  const endsFirst = (pod: PodRecord): boolean => !moved.has(pod.uid) && !startsFirst(pod, spec.drain)
  return earlierFailuresInPlan(plannedChanges(spec, facts), disturbed, (id) => {
    // The plan lists only the first outages of each kind.
    const isListed = findings.some(({ code, subject }) => code === 'workloadDown' && subject === id)
    const serving = pods.of(id).filter(isServing)
    return isListed || (serving.length === 1 && serving.every(endsFirst))
  })
}
