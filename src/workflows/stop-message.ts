import { ActivityFailure, ApplicationFailure, type TemporalFailure } from '@temporalio/common'
import { isCancellation } from '@temporalio/workflow'
import { type FailureType, failedOf, failure, withoutStack } from '../api/failures.ts'
import type { RolloutResult } from '../api/results.ts'
import type { Reader } from '../core/findings/reader.ts'
import { nextSteps } from '../core/remedies/again.ts'
import { type Stop, stopLines, stopOf } from '../core/remedies/stop.ts'

/** Builds the error of a rollout. Temporal's tools show its message as it is, so each command has a line of its own. */
export function stopFailure(
  type: FailureType,
  cluster: string,
  stop: Stop,
  reader: Reader,
  ...details: unknown[]
): ApplicationFailure {
  return withoutStack(failure(type, `Rollout of ${cluster} failed: ${stopLines(stop, reader).join('\n')}`, ...details))
}

/** The error of a failed or cancelled rollout has its result in the details. */
export function resultIn(end: RolloutResult | TemporalFailure): Partial<RolloutResult> {
  if ('outcome' in end) return end
  return (end as { readonly details?: readonly Partial<RolloutResult>[] }).details?.[0] ?? {}
}

/** Returns null unless the rollout has failed. */
export function stopIn(end: RolloutResult | TemporalFailure, cluster: string): Stop | null {
  if ('outcome' in end || isCancellation(end)) return null
  const result = resultIn(end)
  if (result.failed?.length) return stopOf({ ...result, cluster, remedies: nextSteps(result as RolloutResult) })
  const { message, cause, remedies = [] } = failedOf(end, 'the rollout')
  return { down: null, now: cause ?? message, parts: [], details: [], remedies: cause === undefined ? [] : remedies }
}

/** A step words its refusal for users of noderoll. Returns an error whose ways out suit the starter. */
export function forStarter(error: TemporalFailure, cluster: string, reader: Reader): TemporalFailure {
  const stop = stopIn(error, cluster)
  const isRefusal = error instanceof ActivityFailure && error.cause instanceof ApplicationFailure
  if (!isRefusal || reader.noderoll || !stop?.remedies.some((one) => one.workflow ?? one.spec)) return error
  const { details } = error.cause as ApplicationFailure
  return stopFailure(failedOf(error, 'the rollout').type, cluster, stop, reader, ...(details ?? []))
}
