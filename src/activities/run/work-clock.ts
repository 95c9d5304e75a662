import type { Info } from '@temporalio/activity'
import { ApplicationFailure, msToNumber } from '@temporalio/common'
import { LONGEST_BACKOFF_SECONDS, type WorkLimit } from '../../api/timing.js'

/** The time limit of a step, and how much of it all attempts together have used. */
export interface WorkClock {
  readonly givenSeconds: number
  workedMs(): number
}

/**
 * Starts the clock of an attempt. It continues from `earlierMs`, so time in the task queue and worker outages do not
 * count. A step that an older noderoll version scheduled has no `limit`: Temporal ends it at a fixed time.
 */
export function startClock(info: Info, limit: WorkLimit | undefined, earlierMs: number): WorkClock {
  const startedAt = performance.now()
  const ownMs = (): number => performance.now() - startedAt
  if (limit !== undefined) return { givenSeconds: limit.seconds, workedMs: () => earlierMs + ownMs() }
  const beforeMs = info.currentAttemptScheduledTimestampMs - info.scheduledTimestampMs
  return {
    givenSeconds: info.scheduleToCloseTimeoutMs / 1000,
    // Use the larger value. `Date.now()` may be behind the Temporal server's clock, and `beforeMs` does not include the
    // time that this attempt spent in the task queue.
    workedMs: () => Math.max(Date.now() - info.scheduledTimestampMs, beforeMs + ownMs()),
  }
}

/** Returns the pause after which Temporal repeats an attempt that failed with this error. */
export function retryPauseMs(error: unknown, attempt: number): number {
  const asked = error instanceof ApplicationFailure ? error.nextRetryDelay : null
  return asked ? msToNumber(asked) : 1000 * Math.min(2 ** (attempt - 1), LONGEST_BACKOFF_SECONDS)
}

/** Returns the same error as a failure that Temporal does not retry. */
export function asFinal(error: unknown): ApplicationFailure {
  const { type, message, details } = ApplicationFailure.fromError(error)
  return ApplicationFailure.create({ type: type ?? 'Error', message, details: details ?? [], nonRetryable: true })
}
