import { ApplicationFailure, msToNumber } from '@temporalio/common'
import { LONGEST_BACKOFF_SECONDS, type WorkLimit } from '../../api/timing.ts'

/** The time limit of a step, and how much of it all attempts together have used. */
export interface WorkClock {
  readonly givenSeconds: number
  workedMs(): number
}

/** Starts the clock of an attempt. It continues from `earlierMs`, so time in the task queue and worker outages do not count. */
export function startClock({ seconds }: WorkLimit, earlierMs: number): WorkClock {
  const startedAt = performance.now()
  return { givenSeconds: seconds, workedMs: () => earlierMs + performance.now() - startedAt }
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
