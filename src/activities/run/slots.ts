import { ApplicationFailure } from '@temporalio/common'
import type { NodeJob, RolloutActivities } from '../../api/activities.ts'
import { ACTIVITIES, type ActivityRow } from '../../core/monitoring/steps.ts'
import type { WithLimit } from './define-step.ts'
import { postpone } from './postpone.ts'

export const DEFAULT_SLOTS = 100
export const MOST_SLOTS = 5_000

/** The type makes the compiler demand a row for each activity. */
const ROWS: Readonly<Record<keyof RolloutActivities, ActivityRow>> = ACTIVITIES

type Activity = (input: Partial<NodeJob>, ...rest: unknown[]) => Promise<unknown>

/** Lets at most `slots` steps that need a slot run at the same time in this worker. More steps wait in the task queue. */
export function withSlots(activities: WithLimit<RolloutActivities>, slots: number): WithLimit<RolloutActivities> {
  let used = 0
  const inSlot =
    (activity: Activity): Activity =>
    async (input, ...rest) => {
      if (used >= slots) return postpone(input.node, noFreeSlot(slots))
      used++
      try {
        return await activity(input, ...rest)
      } finally {
        used--
      }
    }
  const limited = Object.entries(activities).filter(([name]) => ROWS[name as keyof RolloutActivities].needsSlot)
  return {
    ...activities,
    ...Object.fromEntries(limited.map(([name, activity]) => [name, inSlot(activity as Activity)])),
  }
}

function noFreeSlot(slots: number): ApplicationFailure {
  const message = `all ${slots} activity slots of the worker are in use; add a worker, or raise --activity-slots`
  return ApplicationFailure.create({ type: 'Unreachable', message, category: 'BENIGN' })
}
