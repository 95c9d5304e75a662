import { LONGEST_RETRY_AFTER_SECONDS } from '../../core/time/pauses.ts'
import { PortError } from '../../ports/errors.ts'
import { RateLimit } from './rate-limit.ts'
import { ResourceReads } from './resource-reads.ts'

/** The rate limits for requests to one Azure subscription. */
export interface Pace {
  readonly reads: RateLimit
  /** For requests that list scale sets. Azure allows 360 such requests a minute. */
  readonly lists: RateLimit
  /** For the pages of lists of VMs. Azure allows 900 at once, and adds 300 each minute. */
  readonly vmLists: RateLimit
  readonly writes: RateLimit
  readonly quiet: QuietTimes
  readonly resources: ResourceReads
  /** The time in which Azure refills the limits of a resource once. */
  readonly refillMs: number
}

/** A burst may use the requests of 10 seconds. */
const BURSTS_PER_REFILL = 6
/** Half of Azure's limit. The burst and the pages of one minute fit into it together. */
const VM_LISTS = { burst: 300, perRefill: 150 }
const WRITES_SHARE = 0.4
const LISTS_SHARE = 0.05
const AZURE_READS_PER_SECOND = 25
/** If a change is cancelled, its place in the queue expires after this time. */
const KEPT_MS = 60_000

const paces = new Map<string, Pace>()

/** Returns the rate limits that all clusters of a subscription share, because Azure counts their requests together. */
export function paceOf(endpoint: string, subscriptionId: string, requestsPerSecond: number): Pace {
  const key = `${endpoint} ${subscriptionId}`.toLowerCase()
  // A rate above Azure's own limit means that the endpoint has higher limits, also for single resources.
  const refillMs = 60_000 / Math.max(1, requestsPerSecond / AZURE_READS_PER_SECOND)
  const limit = (perSecond: number) => new RateLimit((perSecond * refillMs) / 1000 / BURSTS_PER_REFILL, perSecond)
  const pace = paces.get(key) ?? {
    reads: limit(requestsPerSecond),
    lists: limit(requestsPerSecond * LISTS_SHARE),
    vmLists: new RateLimit(VM_LISTS.burst, (VM_LISTS.perRefill * 1000) / refillMs),
    writes: limit(requestsPerSecond * WRITES_SHARE),
    quiet: new QuietTimes(),
    resources: new ResourceReads(refillMs),
    refillMs,
  }
  paces.set(key, pace)
  return pace
}

/** Returns a sentence while reads wait for the limits of the subscription, and null otherwise. */
export function whyReadsWait({ reads, lists, vmLists }: Pace): string | null {
  if (!reads.isFree() || !lists.isFree())
    return "the list of machines is delayed by this worker's rate limit (NODEROLL_AZURE_REQUESTS_PER_SECOND)"
  return vmLists.isFree() ? null : LIST_WAITS
}

export const LIST_WAITS = "the list of machines is delayed, because noderoll uses only half of Azure's limit for lists"

/** Remembers how long Azure throttles each kind of call. Azure has a separate limit for each kind. */
export class QuietTimes {
  readonly #until = new Map<string, number>()

  /** Throws a `PortError` while Azure throttles requests of the given `kind`. Call this method before each request. */
  mustBeOver(kind: string, what: string): void {
    const retryAfterSeconds = Math.ceil(((this.#until.get(kind) ?? 0) - performance.now()) / 1000)
    if (retryAfterSeconds <= 0) return
    const message = `the Azure request "${what}" was not sent: Azure is throttling such requests; retrying in ${retryAfterSeconds} s`
    throw new PortError('throttled', message, { retryAfterSeconds })
  }

  /** Blocks this kind of call for `seconds`. Never shortens an earlier, longer block. */
  begin(kind: string, seconds: number): void {
    const until = performance.now() + Math.min(seconds, LONGEST_RETRY_AFTER_SECONDS) * 1000
    this.#until.set(kind, Math.max(until, this.#until.get(kind) ?? 0))
  }
}

/** A queue for changes to machines. Callers first wait in the queue, then check the machine and send the change. */
export class Places {
  readonly #limit: RateLimit
  /** Earliest time of the next call, by machine id (monotonic milliseconds). */
  readonly #held = new Map<string, number>()

  constructor(limit: RateLimit) {
    this.#limit = limit
  }

  /**
   * Reserves a place in the queue for a change of this machine, unless the machine already has a place. Returns the
   * seconds until the change may be sent.
   */
  wait(id: string): number {
    const held = this.#held.get(id)
    const at = held !== undefined && performance.now() - held < KEPT_MS ? held : this.#limit.place()
    this.#held.set(id, at)
    return Math.max(0, at - performance.now()) / 1000
  }

  /**
   * Call this method right before a change is sent. Throws a `PortError` of the kind `throttled` if the machine must
   * still wait in the queue.
   */
  use(id: string, what: string): void {
    const retryAfterSeconds = Math.ceil(this.wait(id))
    if (retryAfterSeconds === 0) {
      this.#held.delete(id)
      return
    }
    const message = `the Azure request "${what}" must wait ${retryAfterSeconds} s for this worker's rate limit (NODEROLL_AZURE_REQUESTS_PER_SECOND)`
    throw new PortError('throttled', message, { retryAfterSeconds })
  }
}
