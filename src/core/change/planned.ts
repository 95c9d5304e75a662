import type { GoalFacts } from '../goals/goal.ts'
import { goalOf } from '../goals/table.ts'
import type { Change } from '../model/change.ts'
import { union } from '../model/change.ts'
import type { RolloutSpec } from '../model/spec.ts'
import { withOpened } from './opening.ts'

/** Stands for the rollout that a plan describes. */
const PLANNER = 'plan'

/** Returns the changes that a rollout with this spec would open or continue. */
export function plannedChanges(spec: RolloutSpec, facts: GoalFacts): Change[] {
  return withOpened({ holder: PLANNER, spec, goal: goalOf(spec), facts }).filter(({ rollout }) => rollout !== null)
}

/** A retry and an undo may lose what an earlier attempt at their change has given up. */
export function withStoredLosses(spec: RolloutSpec, facts: GoalFacts): RolloutSpec {
  const undone = spec.job?.undo ? [facts.record.value.lastChange, ...facts.changes] : []
  // A drain is no retry of the drain of other nodes.
  const earlier = spec.job?.drain ? [] : [...plannedChanges(spec, facts), ...undone]
  const mayLoseData = union(spec.drain.mayLoseData ?? [], ...earlier.map((one) => one?.mayLoseData ?? []))
  return mayLoseData.length === 0 ? spec : { ...spec, drain: { ...spec.drain, mayLoseData } }
}
