import type { ApiError } from './jobs.ts'

/**
 * A failure that the simulated CloudStack produces.
 *
 * - `error`: the request fails, and nothing changes.
 * - `jobFails`: the job fails, and nothing changes.
 * - `noEffect`: the job succeeds, but nothing changes.
 * - `html`: a proxy returns an HTML page. CloudStack does not receive the request.
 * - `answerLost`: CloudStack processes the request, but the client receives no response.
 * - `silent`: CloudStack does not process the request and never responds.
 */
export type Effect =
  | { readonly kind: 'error' | 'jobFails'; readonly error: ApiError }
  | { readonly kind: 'noEffect' | 'html' | 'answerLost' | 'silent' }

export interface Fault {
  /** The command, such as `startVirtualMachine`. If it is missing, the fault affects all commands. */
  readonly command?: string
  /** Only for requests with this VM size. */
  readonly offering?: string
  /** Number of requests that the fault affects. Null means all. */
  readonly count: number | null
  readonly effect: Effect
}

export class Faults {
  #faults: { readonly fault: Fault; left: number }[] = []

  add(fault: Fault): void {
    this.#faults.push({ fault, left: fault.count ?? Number.POSITIVE_INFINITY })
  }

  /** Returns the effect of the first fault that matches, and reduces the remaining count of this fault. */
  take(command: string, offering: string | null): Effect | null {
    const found = this.#faults.find(
      ({ fault, left }) =>
        left > 0 && (fault.command ?? command) === command && (fault.offering ?? offering) === offering,
    )
    if (found === undefined) return null
    found.left -= 1
    return found.fault.effect
  }
}
