import type { CallName, LoggedRequest } from './request-log.ts'

/**
 * A failure that the simulated cloud produces for a request.
 *
 * - `status`: the cloud returns this HTTP status and changes nothing. `code` is the error code in the response body.
 * - `capacity`: the cloud has no free host, so the operation changes nothing and ends as `capacity`. To affect only one
 *   offering, set `offering` in the fault.
 * - `operationFails`: the operation ends as `failed` with this message and changes nothing.
 * - `operationNeverEnds`: the operation stays in progress until a test calls `finishOperation`.
 * - `operationForgotten`: the operation runs normally, but a read of the operation returns 404.
 * - `noEffect`: the operation ends as `done`, but nothing has changed.
 * - `delay`: the cloud accepts the request, but starts the change `ms` milliseconds later.
 * - `blackHole`: the cloud changes nothing and never responds.
 * - `answerLost`: the cloud processes the request, then closes the connection without a response.
 */
export type FaultEffect =
  | {
      readonly kind: 'status'
      readonly status: number
      readonly code?: string
      readonly message?: string
      readonly retryAfterSeconds?: number
    }
  | { readonly kind: 'operationFails'; readonly message: string }
  | { readonly kind: 'delay'; readonly ms: number }
  | {
      readonly kind: 'capacity' | 'operationNeverEnds' | 'operationForgotten' | 'noEffect' | 'blackHole' | 'answerLost'
    }

/** Selects requests. A field that is not set matches every request. */
export interface RequestMatch {
  readonly call?: CallName
  /** Name or id of the machine. */
  readonly machine?: string
  /** The offering in a `setOffering` request. For other calls, the current offering of the machine. */
  readonly offering?: string
}

export interface Fault extends RequestMatch {
  readonly effect: FaultEffect
  /** Number of requests that the fault affects. Null means every request until a test clears the faults. */
  readonly count: number | null
}

/** Stores the faults that a test has added. If several faults match a request, the oldest fault applies. */
export class FaultList {
  #faults: { fault: Fault; left: number }[] = []

  add(fault: Fault): void {
    this.#faults.push({ fault, left: fault.count ?? Number.POSITIVE_INFINITY })
  }

  /** Returns the faults that are still active. `count` is the number of requests that a fault can still affect. */
  list(): Fault[] {
    return this.#faults.map(({ fault, left }) => ({ ...fault, count: Number.isFinite(left) ? left : null }))
  }

  clear(): void {
    this.#faults = []
  }

  /** Returns the fault for this request and reduces its remaining count. Returns null if no fault matches. */
  take(request: LoggedRequest): FaultEffect | null {
    const entry = this.#faults.find(({ fault }) => matches(fault, request))
    if (entry === undefined) return null
    entry.left -= 1
    if (entry.left <= 0) this.#faults = this.#faults.filter((other) => other !== entry)
    return entry.fault.effect
  }
}

/** Returns true if the request matches every field that is set in `match`. */
export function matches(match: RequestMatch, request: LoggedRequest): boolean {
  if (match.call !== undefined && match.call !== request.call) return false
  if (match.offering !== undefined && match.offering !== request.offering) return false
  return match.machine === undefined || match.machine === request.machine || match.machine === request.machineId
}
