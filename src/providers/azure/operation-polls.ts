import type { OperationState } from '../../ports/machines.ts'

/** Half of the 15 reads of an operation that Azure allows each minute. */
const POLLS_PER_REFILL = 7.5
/** The pauses grow over this number of polls, so that noderoll soon notices the end of a short operation. */
const QUICK_POLLS = 16
/** Azure asks for pauses that are longer than many operations. */
const LONGEST_RETRY_AFTER_MS = 10_000
const KEPT_MS = 600_000

interface Polled {
  readonly polls: number
  /** Earliest time of the next poll, in monotonic milliseconds. */
  readonly nextAt: number
  readonly state: OperationState
}

/** Decides when noderoll reads the state of an operation again. */
export class OperationPolls {
  readonly #pauseMs: number
  readonly #operations = new Map<string, Polled>()

  constructor(refillMs: number) {
    this.#pauseMs = refillMs / POLLS_PER_REFILL
  }

  /** Returns the last state of the operation, or null if it is time to read it. */
  recentState(url: string): OperationState | null {
    const polled = this.#operations.get(url)
    return polled !== undefined && performance.now() < polled.nextAt ? polled.state : null
  }

  note(url: string, state: OperationState, retryAfterSeconds: number | null): void {
    const now = performance.now()
    for (const [other, { nextAt }] of this.#operations) if (nextAt + KEPT_MS < now) this.#operations.delete(other)
    const polls = this.#operations.get(url)?.polls ?? 0
    const askedMs = Math.min((retryAfterSeconds ?? 0) * 1000, LONGEST_RETRY_AFTER_MS)
    const pauseMs = Math.max(askedMs, this.#pauseMs * Math.min(1, polls / QUICK_POLLS))
    this.#operations.set(url, { polls: polls + 1, nextAt: now + pauseMs, state })
  }
}
