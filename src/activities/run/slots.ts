import { ApplicationFailure } from '@temporalio/common'
import type { NodeJob, RolloutActivities } from '../../api/activities.js'
import { postpone } from './postpone.js'

export const DEFAULT_SLOTS = 100
export const MOST_SLOTS = 5_000

/**
 * These steps need no slot. They run while a node is out of service, or they end a rollout. The drains of other
 * clusters must never keep a machine off.
 */
const NEED_NO_SLOT: readonly string[] = [
  'stopMachine',
  'resizeMachine',
  'startMachine',
  'restoreMachine',
  'removeMachine',
  'rebootHost',
  'checkRebootSignal',
  'recordReboot',
  'addMachine',
  'findSpares',
  'installServices',
  'confirmServices',
  'revertServices',
  'updateServices',
  'restoreServices',
  'verifyHealth',
  'verifyNode',
  'uncordonNode',
  'reattachPods',
  'undoNodes',
  'quarantineNode',
  'failNode',
  'callHook',
  'letGo',
  'release',
] satisfies (keyof RolloutActivities)[]

type Activity = (input: Partial<NodeJob>, ...rest: unknown[]) => Promise<unknown>

/** Lets at most `slots` of the other steps run at the same time in this worker. More steps wait in the task queue. */
export function withSlots(activities: RolloutActivities, slots: number): RolloutActivities {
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
  const limited = Object.entries(activities).filter(([name]) => !NEED_NO_SLOT.includes(name))
  return { ...activities, ...Object.fromEntries(limited.map(([name, activity]) => [name, inSlot(activity)])) }
}

function noFreeSlot(slots: number): ApplicationFailure {
  const message = `all ${slots} activity slots of the worker are in use; add a worker, or raise --activity-slots`
  return ApplicationFailure.create({ type: 'Unreachable', message, category: 'BENIGN' })
}
