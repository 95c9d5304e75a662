import {
  WorkflowExecutionAlreadyStartedError,
  WorkflowFailedError,
  WorkflowNotFoundError,
  WorkflowUpdateFailedError,
} from '@temporalio/client'
import { ApplicationFailure, CancelledFailure, TerminatedFailure } from '@temporalio/common'
import { failedOf } from '../api/failures.ts'
import type { RolloutResult } from '../api/results.ts'
import { KIND_OF_FAILURE, NoderollError } from './noderoll-error.ts'
import { NEVER_BEGUN } from './picked-up.ts'
import { todaysResult } from './report/older-history.ts'
import { CODE, statusOf, unreachable } from './service-error.ts'

/** Data about a Temporal call for its error messages. Example of `what`: `rollout of prod-eu`. */
export interface Asked {
  readonly what: string
  readonly workflowId: string
  /** True for `noderoll release`. If this command fails with `NotAllowed`, it may already have changed nodes. */
  readonly isRelease?: boolean
}

/** Makes a Temporal call. Converts every error to a `NoderollError`. */
export async function callTemporal<T>(asked: Asked, call: () => Promise<T>): Promise<T> {
  try {
    return await call()
  } catch (error) {
    throw temporalError(error, asked)
  }
}

export function temporalError(error: unknown, asked: Asked): NoderollError {
  if (error instanceof NoderollError) return error
  const { what, workflowId } = asked
  if (error instanceof WorkflowExecutionAlreadyStartedError) return alreadyRunning(asked, error)
  const outage = unreachable(error)
  if (outage !== null) return outage
  if (error instanceof WorkflowNotFoundError || statusOf(error)?.code === CODE.notFound) {
    const message = String(error).includes('already completed')
      ? `${what} has ended (workflow ${workflowId}); start a new rollout`
      : `there is no ${what} (workflow ${workflowId}); check the name of the cluster and the Temporal namespace`
    return new NoderollError('notFound', message, { cause: error })
  }
  if (error instanceof WorkflowFailedError) return endedBadly(error, asked)
  if (error instanceof WorkflowUpdateFailedError) {
    return new NoderollError('refused', `${what} refused the change: ${error.cause?.message}`, {
      cause: error,
    })
  }
  return serverError(error, what)
}

/** Creates the error for failures that `temporalError` does not recognize, such as a workflow task that fails. */
function serverError(error: unknown, what: string): NoderollError {
  const status = statusOf(error)
  const details = status?.details ?? (error instanceof Error ? error.message : String(error))
  const message = /workflow task in failed state/i.test(details)
    ? `${what} is stuck: its workflow task fails on the workers; read the logs of the workers`
    : `${what}: ${status === null ? details : `Temporal returned an error (${details})`}`
  return new NoderollError('serverError', message, { cause: error })
}

function endedBadly(error: WorkflowFailedError, { what, isRelease = false }: Asked): NoderollError {
  const { cause } = error
  if (cause instanceof CancelledFailure) {
    const message = `${what} was cancelled in Temporal; to see which nodes are done, run noderoll progress with the name of the cluster`
    return new NoderollError('cancelled', message, { cause: error })
  }
  if (cause instanceof TerminatedFailure && cause.message.endsWith(NEVER_BEGUN)) {
    return new NoderollError('cancelled', `${what} was ${cause.message}; nothing was changed`, { cause: error })
  }
  if (cause instanceof TerminatedFailure) {
    const message = `${what} was terminated (${cause.message}). After a terminated rollout, nodes can stay cordoned. To uncordon them, start the rollout again, or run noderoll release --file SPEC`
    return new NoderollError('failed', message, { cause: error })
  }
  const { type, message, remedies } = failedOf(cause, what)
  const result = cause instanceof ApplicationFailure ? asResult(cause.details?.[0]) : null
  // If the failure contains a result, the rollout has reached its first batch and may have changed nodes.
  const isUnchanged = result === null && !(isRelease && type === 'NotAllowed')
  return new NoderollError((isUnchanged && KIND_OF_FAILURE[type]) || 'failed', message, {
    type,
    remedies,
    cause: error,
    ...(result === null ? {} : { result }),
  })
}

/** Returns null if the value is not the result of a rollout. */
export function asResult(details: unknown): RolloutResult | null {
  const is = typeof details === 'object' && details !== null && 'cluster' in details && 'outcome' in details
  return is ? todaysResult(details as RolloutResult) : null
}

export function alreadyRunning({ what, workflowId }: Asked, cause?: unknown): NoderollError {
  const message = `${what} is already running (workflow ${workflowId}); wait until this rollout ends, or cancel it`
  return new NoderollError('busy', message, { cause })
}
