import { LONGEST_RETRY_AFTER_SECONDS } from '../core/time/pauses.ts'

/**
 * - `unreachable`: the response is missing or incomplete. The request may or may not have taken effect.
 * - `throttled`: the server refused the request for now. The request had no effect.
 * - `conflict`: another client has changed the object. Read the object again before you retry.
 * - `notFound`: the object does not exist.
 * - `capacity`: the cloud provider currently has no capacity for this machine size at this location.
 * - `refused`: the server refused the request permanently. A retry does not help.
 */
export type PortErrorKind = 'unreachable' | 'throttled' | 'conflict' | 'notFound' | 'capacity' | 'refused'

export class PortError extends Error {
  readonly kind: PortErrorKind
  /** Seconds to wait before the next request, if the server sent `Retry-After`. At most two minutes. */
  readonly retryAfterSeconds: number | null
  /** True if noderoll lacks a permission or has invalid credentials, so that other requests would fail too. */
  readonly notAllowed: boolean
  /** True if the configuration of this worker forbids the request. Another worker may be allowed to send it. */
  readonly onlyHere: boolean
  /** True if a response is `unreachable` for a reason that each retry would meet again. */
  readonly isFinal: boolean
  /** True if a retry can succeed only after a person has logged in. */
  readonly needsLogin: boolean
  /** True if the message says how to fix it. A caller then adds no guess of its own. */
  readonly hasAdvice: boolean
  /** The HTTP status, if the API server has refused the request. */
  readonly status: number | undefined
  /** What the API server has said in that case. */
  readonly answer: string | undefined

  constructor(
    kind: PortErrorKind,
    message: string,
    options: {
      retryAfterSeconds?: number
      notAllowed?: boolean
      onlyHere?: boolean
      isFinal?: boolean
      needsLogin?: boolean
      hasAdvice?: boolean
      status?: number
      answer?: string
      cause?: unknown
    } = {},
  ) {
    super(message, options.cause === undefined ? undefined : { cause: options.cause })
    this.name = 'PortError'
    this.kind = kind
    const { retryAfterSeconds: asked } = options
    this.retryAfterSeconds = asked === undefined ? null : Math.min(asked, LONGEST_RETRY_AFTER_SECONDS)
    this.notAllowed = options.notAllowed ?? false
    this.onlyHere = options.onlyHere ?? false
    this.isFinal = options.isFinal ?? false
    this.needsLogin = options.needsLogin ?? false
    this.hasAdvice = options.hasAdvice ?? false
    this.status = options.status
    this.answer = options.answer
  }
}

export function portErrorKind(error: unknown): PortErrorKind | null {
  return error instanceof PortError ? error.kind : null
}

export function isFinal(error: unknown): boolean {
  return error instanceof PortError && error.isFinal
}

/** True if a later attempt can succeed. */
export function isTemporary(error: unknown): error is PortError {
  return ['unreachable', 'throttled', 'conflict'].includes(portErrorKind(error) ?? '') && !isFinal(error)
}

const NOT_ACCEPTED: readonly unknown[] = ['refused', 'conflict', 'throttled', 'capacity'] satisfies PortErrorKind[]

/**
 * True if the error proves that the provider has not accepted the request. After any other error, the request may still
 * take effect.
 */
export function isNotAccepted(error: unknown): boolean {
  return NOT_ACCEPTED.includes(portErrorKind(error))
}

/** True if the login lacks a right. An expired login is also `notAllowed`. */
export function isForbidden(error: unknown): error is PortError {
  return error instanceof PortError && error.notAllowed && error.status === 403
}

/** Returns the result of `instead` if the read is forbidden. Throws each other error. */
export async function unlessForbidden<T, I>(read: Promise<T>, instead: (error: PortError) => I): Promise<T | I> {
  try {
    return await read
  } catch (error) {
    if (!isForbidden(error)) throw error
    return instead(error)
  }
}
