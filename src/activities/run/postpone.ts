import { Context } from '@temporalio/activity'
import type { ApplicationFailure } from '@temporalio/common'
import { type BatchNode, batchNodeName } from '../../core/model/batch.ts'
import type { HeartbeatDetails } from './attempt.ts'
import { reportWait, WHOLE_ROLLOUT } from './wait-report.ts'

/**
 * Returns a step to the task queue before it has done anything, so that another worker or a later attempt runs it.
 * `progress` shows the reason. The wait does not count against the time limit of the step.
 */
export async function postpone(node: BatchNode | undefined, reason: ApplicationFailure): Promise<never> {
  const context = Context.current()
  const { attempt, heartbeatDetails } = context.info
  const before: HeartbeatDetails = heartbeatDetails ?? {}
  const postponed = (before.postponed ?? 0) + 1
  // Report only once, and not at the first attempt: another worker often takes the step a second later.
  const isShown = before.isPostponementShown === true
  const shows = !isShown && postponed > 1
  if (shows) await reportWait(node === undefined ? WHOLE_ROLLOUT : batchNodeName(node), [reason.message])
  context.heartbeat({ ...before, postponed, isPostponementShown: isShown || shows, endedAttempt: attempt })
  throw reason
}
