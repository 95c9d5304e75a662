import { isGrpcServiceError } from '@temporalio/client'
import { NamespaceNotFoundError } from '@temporalio/common'
import { NoderollError } from './noderoll-error.ts'

/** gRPC status codes. */
export const CODE = {
  cancelled: 1,
  unknown: 2,
  deadlineExceeded: 4,
  notFound: 5,
  permissionDenied: 7,
  resourceExhausted: 8,
  aborted: 10,
  internal: 13,
  unavailable: 14,
  dataLoss: 15,
  unauthenticated: 16,
} as const

/** Codes that a server or a proxy returns while it restarts or is overloaded. */
const TEMPORARY: readonly number[] = [CODE.cancelled, CODE.unknown, CODE.aborted, CODE.internal, CODE.dataLoss]

/** Returns an error if Temporal did not respond or refused access. Returns null for all other errors. */
export function unreachable(error: unknown): NoderollError | null {
  const denied = accessDenied(error)
  if (denied !== null) return denied
  const status = statusOf(error)
  const message = status === null ? null : sayOutage(status)
  return message === null ? null : new NoderollError('unreachable', message, { cause: error })
}

/** Returns an error if Temporal refused access, which a retry cannot fix. Returns null for all other errors. */
export function accessDenied(error: unknown): NoderollError | null {
  if (error instanceof NamespaceNotFoundError) return noNamespace(error.namespace, error)
  const { code, details = '' } = statusOf(error) ?? {}
  // If the namespace does not exist, some SDK functions throw a plain gRPC error. Only its text contains the name.
  const namespace = code === CODE.notFound ? /^Namespace (.+) is not found/.exec(details)?.[1] : undefined
  if (namespace !== undefined) return noNamespace(namespace, error)
  if (code !== CODE.permissionDenied && code !== CODE.unauthenticated) return null
  const message =
    `Temporal denied access${details && ` (${details.replace(/\.$/, '')})`}; if this reason names no setting of the server, ` +
    'check the namespace, TEMPORAL_API_KEY and the client certificate. Even plan and status need the right to write'
  return new NoderollError('denied', message, { cause: error })
}

export function noNamespace(namespace: string, cause: unknown): NoderollError {
  const message = `Temporal has no namespace ${namespace}; correct the name, or create the namespace with: temporal operator namespace create --namespace ${namespace}`
  return new NoderollError('denied', message, { cause })
}

function sayOutage({ code, details }: Status): string | null {
  if (code === CODE.unavailable || code === CODE.deadlineExceeded) {
    return 'Temporal did not respond; check that it is running'
  }
  if (code === CODE.resourceExhausted) return `Temporal is throttling requests (${details}); try again later`
  return TEMPORARY.includes(code) ? `Temporal returned a temporary error (${details}); try again later` : null
}

interface Status {
  readonly code: number
  readonly details: string
}

/** Returns the gRPC status of an error; null if the error did not come from a gRPC call. */
export function statusOf(error: unknown): Status | null {
  for (let at: unknown = error; at instanceof Error; at = at.cause) {
    if (isGrpcServiceError(at)) return { code: at.code, details: at.details }
    // Errors of a `NativeConnection` have a code but no `details`.
    if ('code' in at && typeof at.code === 'number') return { code: at.code, details: at.message }
  }
  return null
}
