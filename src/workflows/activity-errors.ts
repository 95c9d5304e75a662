import { ActivityFailure, ApplicationFailure } from '@temporalio/common'
import { isCancellation } from '@temporalio/workflow'
import { failedOf, failure, withoutStack } from '../api/failures.ts'

/** If an activity fails, the workflow fails with the activity's message instead of "Activity task failed". */
export function withActivityErrors<A extends unknown[], T>(
  run: (...input: A) => Promise<T>,
): (...input: A) => Promise<T> {
  return async (...input) => {
    try {
      return await run(...input)
    } catch (error) {
      if (!(error instanceof ActivityFailure) || isCancellation(error)) throw error
      const { type, message } = failedOf(error, 'a step')
      const details = error.cause instanceof ApplicationFailure ? (error.cause.details ?? []) : []
      throw withoutStack(failure(type, message, ...details))
    }
  }
}
