import { ActivityFailure, RetryState, TemporalFailure } from '@temporalio/common'
import { CancelledFailure, isCancellation } from '@temporalio/workflow'
import { failedOf, isTemporaryFailure } from '../../api/failures.ts'
import { sayStep } from '../../core/model/progress.ts'
import type { FailedStep } from '../outcome.ts'

/** The failure of a step, with the names of its nodes. */
export class StepFailed extends TemporalFailure {
  readonly failed: FailedStep

  constructor(failed: FailedStep) {
    super(failed.message)
    this.failed = failed
  }
}

/** Waits for an activity. If it fails, throws `StepFailed`. */
export async function asStepOf<T>(node: string, step: string, activity: Promise<T>): Promise<T> {
  try {
    return await activity
  } catch (error) {
    if (!(error instanceof ActivityFailure) || isCancellation(error)) throw error
    // Temporal repeats no attempt of a cancelled step, so a temporary error can be its last word.
    if (error.retryState === RetryState.CANCEL_REQUESTED && isTemporaryFailure(error))
      throw new CancelledFailure(`${sayStep(step)} of ${node} was cancelled`)
    throw new StepFailed({ ...failedOf(error, `${sayStep(step)} of ${node}`), node, step })
  }
}

/** Returns the failure of a step. Throws every other error again, because it is a bug. */
export function failureOf(error: unknown): FailedStep {
  if (error instanceof StepFailed) return error.failed
  throw error
}
