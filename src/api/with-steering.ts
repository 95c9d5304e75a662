import type { PlanReport } from './activities.ts'
import type { SteeringPlan } from './steering.ts'

export function withSteering(plan: PlanReport, added: SteeringPlan | null): PlanReport {
  if (added === null) return plan
  return {
    ...plan,
    expectedSeconds: added.expectedSeconds,
    findings: [...added.findings, ...plan.findings],
    refusals: [...added.refusals, ...plan.refusals],
    predictedFailures: [...plan.predictedFailures, ...added.predictedFailures],
    ...(added.schedule && { schedule: added.schedule }),
  }
}
