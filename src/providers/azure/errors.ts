import { isRestError } from '@azure/core-rest-pipeline'
import { asForeign } from '../../core/text/commands-in-text.ts'
import { PortError, type PortErrorKind } from '../../ports/errors.ts'
import { errorAnswer, json } from './schema.ts'

/** Azure returns these codes if it has no capacity for a VM size, or does not offer the size to this subscription. */
const CAPACITY = new Set([
  'AllocationFailed',
  'ZonalAllocationFailed',
  'OverconstrainedAllocationRequest',
  'OverconstrainedZonalAllocationRequest',
  'SkuNotAvailable',
])

/** Azure returns these codes if a newer operation has replaced this operation. The result is then unknown. */
const OVERTAKEN = new Set(['OperationPreempted', 'CanceledAndSupersededDueToAnotherOperation'])

const BUSY = new Set([
  'AttachDiskWhileBeingDetached',
  'PreconditionFailed',
  'ResourceUpdateBlockedOnPlatformUpdate',
  ...OVERTAKEN,
])

// OperationNotAllowed can mean an exceeded quota, a busy VM or invalid settings. Only the message shows which.
const QUOTA_TEXT = /exceeding (approved .* quota|quota limits)/i
const BUSY_TEXT = /an ongoing operation is changing power state/i
const GOING_TEXT = /marked for deletion/i

/**
 * Azure uses different statuses for the same error, so this function also checks the error code and message. `status` is
 * null if there was no response.
 */
export function kindOfFailure(status: number | null, code: string, message: string): PortErrorKind {
  if (status === null || status === 408 || status >= 500) return 'unreachable'
  // Only the status distinguishes throttling from an exceeded quota. Both have the code OperationNotAllowed.
  if (status === 429) return 'throttled'
  if (CAPACITY.has(code) || QUOTA_TEXT.test(message)) return 'capacity'
  if (status === 404 || GOING_TEXT.test(message)) return 'notFound'
  if (BUSY.has(code) || BUSY_TEXT.test(message) || status === 412) return 'conflict'
  // The code Conflict with status 400 means that the configuration of a disk is invalid. A retry does not help.
  return code === 'Conflict' && status === 409 ? 'conflict' : 'refused'
}

/**
 * Classifies the error of a failed operation. `forgotten` means that the result is unknown, so the caller must read the
 * state of the machine.
 */
export function kindOfOutcome(code: string, message: string): 'capacity' | 'failed' | 'forgotten' {
  if (CAPACITY.has(code) || QUOTA_TEXT.test(message)) return 'capacity'
  return OVERTAKEN.has(code) ? 'forgotten' : 'failed'
}

/** Converts an error of the Azure SDK. `what` is the request as shown in error messages, such as `start w-1`. */
export function asPortError(what: string, error: unknown, body?: string | null): PortError {
  const { name, message, code } = error as Error & { readonly code?: string }
  // Ignore the status of an authentication error: Azure may issue a token later, so the error is not permanent.
  const [status = null, response] = isRestError(error) ? [error.statusCode, error.response] : []
  const retryAfterSeconds = secondsOf(response?.headers.get('retry-after'))
  // A response without an error code does not come from Azure. Do not quote it, because it may contain secrets.
  // For lists, the SDK replaces Azure's message with its own, so prefer the body.
  const why =
    status !== null && !code ? 'the response does not come from Azure Resource Manager' : (messageIn(body) ?? message)
  const fix = code === 'AuthorizationFailed' ? ' Grant the roles of docs/azure.md#roles' : ''
  return new PortError(
    kindOfFailure(status, code || name, why),
    `the Azure request "${what}" failed: ${status === null ? '' : `${status} `}${code || name}: ${why}${fix}`,
    { cause: error, ...(retryAfterSeconds === null ? {} : { retryAfterSeconds }) },
  )
}

/** Returns Azure's code of an error that `asPortError` has converted, such as `AuthorizationFailed`. */
export function errorCodeOf(error: unknown): string | undefined {
  return error instanceof PortError && isRestError(error.cause) ? error.cause.code : undefined
}

/** Returns the error message in a response, with its first details. These often contain the cause. */
export function messageIn(body: string | null | undefined): string | null {
  const error = errorAnswer.safeParse(json(body ?? '')).data?.error
  const messages = [error, ...(error?.details ?? []).slice(0, 3)].flatMap((one) => one?.message ?? [])
  return asForeign([...new Set(messages)].join(' ')) || null
}

/** Returns the seconds in a `Retry-After` header, or null if the header has no valid number. */
export function secondsOf(header: string | null | undefined): number | null {
  const seconds = Number.parseInt(header ?? '', 10)
  return Number.isNaN(seconds) || seconds < 0 ? null : seconds
}
