import type { PlanReport } from '../../api/activities.js'
import type { Rollout } from '../rollout.js'
import { withSteering } from '../steering/plan.js'
import { SLACK_SECONDS, step } from '../steps.js'
import { activityFor } from '../task-steps.js'

/**
 * A pause does not delay the plan, because `setMaxUnavailable` needs its pools. The plan covers the whole rollout, even
 * if the rollout first finishes earlier attempts.
 */
export async function readPlan(rollout: Rollout): Promise<void> {
  const { wholeSpec: spec, display } = rollout
  const options = { summary: 'plan the whole rollout', budgetSeconds: spec.limits.preflightSeconds + SLACK_SECONDS }
  const read = (): Promise<PlanReport> => step(activityFor(spec, 'readPlan'), options, { spec })
  display.estimateWith(spec.steering)
  try {
    display.follow(display.plan ?? withSteering(await rollout.whileAdmitted('takeDown', read), display.steeringPlan))
  } catch (error) {
    rollout.failPlanning(error)
  }
}
