import type { ArmCallName } from './arm-calls.ts'
import type { ArmRequest } from './arm-log.ts'
import type { ArmError } from './arm-state.ts'

/**
 * A failure that the ARM simulator produces for a request.
 *
 * - `answer`: the simulator returns this status and error, and changes nothing.
 * - `operationFails`: the operation ends as `Failed` (or `Canceled`) with this error, and changes nothing.
 * - `happensAnyway`: the operation ends as `Failed` with this error, although the change was successful.
 * - `noEffect`: the operation ends as `Succeeded`, but nothing has changed.
 * - `neverEnds`: the operation stays in progress until a test ends it with `finishOperations`.
 * - `slow`: the operation takes `ms` milliseconds longer.
 * - `forgotten`: the operation runs normally, but a read of the operation returns 404.
 * - `noAsyncHeader`: the operation runs normally, but the response has no header with the URL for polling.
 * - `answerLost`: the simulator processes the request, then closes the connection without a response.
 * - `cut`: the simulator closes the connection and changes nothing.
 */
export type ArmFaultEffect =
  | {
      readonly kind: 'answer'
      readonly status: number
      readonly error: ArmError
      readonly retryAfterSeconds?: number
      readonly headers?: Readonly<Record<string, string>>
    }
  | { readonly kind: 'operationFails'; readonly error: ArmError; readonly canceled?: boolean }
  | { readonly kind: 'happensAnyway'; readonly error: ArmError }
  | { readonly kind: 'slow'; readonly ms: number }
  | {
      readonly kind: 'noEffect' | 'neverEnds' | 'forgotten' | 'noAsyncHeader' | 'answerLost' | 'cut'
    }

/** Selects requests. A field that is not set matches every request. */
export interface ArmMatch {
  readonly call?: ArmCallName
  readonly vm?: string
  /** The VM size in the request. If the request contains no size, the current size of the VM. */
  readonly size?: string
}

export interface ArmFault extends ArmMatch {
  readonly effect: ArmFaultEffect
  /** Number of requests that the fault affects. Null means every request until a test clears the faults. */
  readonly count: number | null
}

/** Stores the faults that a test has added. If several faults match a request, the oldest fault applies. */
export class ArmFaults {
  #faults: { fault: ArmFault; left: number }[] = []

  add(fault: ArmFault): void {
    this.#faults.push({ fault, left: fault.count ?? Number.POSITIVE_INFINITY })
  }

  clear(): void {
    this.#faults = []
  }

  /** Returns the fault for this request and reduces its remaining count. Returns null if no fault matches. */
  take(request: ArmRequest): ArmFaultEffect | null {
    const entry = this.#faults.find(({ fault }) => armMatches(fault, request))
    if (entry === undefined) return null
    entry.left -= 1
    if (entry.left <= 0) this.#faults = this.#faults.filter((other) => other !== entry)
    return entry.fault.effect
  }
}

export function armMatches(match: ArmMatch, request: ArmRequest): boolean {
  if (match.call !== undefined && match.call !== request.call) return false
  if (match.size !== undefined && match.size !== request.size) return false
  return match.vm === undefined || match.vm === request.vm
}
