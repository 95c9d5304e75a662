import { answerWithin, unlessAborted } from '../../ports/deadline.ts'
import type { RateLimit } from './rate-limit.ts'

/** Each request has its own, shorter limit. A read of thousands of VMs needs minutes at the default rate. */
const LONGEST_MS = 300_000

/**
 * Shares an expensive read between all callers. Each caller gets the result of a read that began after its call, so the
 * result is never outdated.
 */
export class SharedRead<T> {
  readonly #read: (signal: AbortSignal) => Promise<T>
  readonly #limit: Pick<RateLimit, 'turn'> | undefined
  /** The next read, which has not begun yet. New callers join it. Null if there is none. */
  #next: Promise<T> | null = null
  #running: Promise<unknown> = Promise.resolve()

  constructor(read: (signal: AbortSignal) => Promise<T>, limit?: Pick<RateLimit, 'turn'>) {
    this.#read = read
    this.#limit = limit
  }

  get(signal: AbortSignal): Promise<T> {
    this.#next ??= this.#begin()
    return unlessAborted(this.#next, signal)
  }

  async #begin(): Promise<T> {
    // This signal never aborts, so the read continues if one of its callers aborts.
    const { signal } = new AbortController()
    await this.#running
    await this.#limit?.turn(signal)
    this.#next = null
    const answer = answerWithin(LONGEST_MS, signal, this.#read)
    this.#running = answer.catch(() => undefined)
    return answer
  }
}
