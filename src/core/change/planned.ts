import type { GoalFacts } from '../goals/goal.js'
import { goalOf } from '../goals/table.js'
import type { Change } from '../model/change.js'
import type { RolloutSpec } from '../model/spec.js'
import { withOpened } from './opening.js'

/** Stands for the rollout that a plan describes. */
const PLANNER = 'plan'

/** Returns the changes that a rollout with this spec would open or continue. */
export function plannedChanges(spec: RolloutSpec, facts: GoalFacts): Change[] {
  return withOpened({ holder: PLANNER, spec, goal: goalOf(spec), facts }).filter(({ rollout }) => rollout !== null)
}
