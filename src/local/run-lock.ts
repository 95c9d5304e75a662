import { setTimeout as sleep } from 'node:timers/promises'
import { failure } from '../api/failures.ts'
import {
  type Lock,
  type LockOwner,
  nextSign,
  RENEW_SECONDS,
  sayTakeover,
  type Takeover,
  takeoverFrom,
} from '../core/cluster/lock.ts'
import { isSameRollout } from '../core/model/holder.ts'
import type { KubernetesAccess } from '../core/model/spec.ts'
import { answerWithin, type Deadline } from '../ports/deadline.ts'
import { portErrorKind } from '../ports/errors.ts'
import type { OwnLock } from '../ports/own-lock.ts'
import type { LeaseRecord, Records, Versioned } from '../ports/records.ts'
import { KubernetesApi } from '../providers/kubernetes/client/api.ts'
import { withPatience } from '../providers/kubernetes/client/patience.ts'
import { kubernetesRecords } from '../providers/kubernetes/records/records.ts'

const REQUEST_MS = 10_000
/** A step waits at most this long for the Lease, because its machine may be off. */
const BEFORE_STEP_MS = 3_000
/** No other command can take over so soon after a renewal. */
const FRESH_MS = 3 * RENEW_SECONDS * 1000
const AFTER_CONFLICT_MS = 200

/** The Lease as one `noderoll run` sees it. Gives the signs of life, and notices a takeover. */
export class RunLock implements OwnLock {
  owner: LockOwner
  silent: Lock | null = null
  readonly #records: Records
  readonly #closed = new AbortController()
  #end: ((takeover: Takeover) => Promise<void>) | undefined
  #known: Lock = { holder: null }
  /** The monotonic clock stands still while a laptop sleeps, and the other clock can jump. So both count. */
  #renewed = { wallMs: 0, monotonicMs: 0 }

  constructor(access: KubernetesAccess, owner: LockOwner) {
    this.#records = kubernetesRecords(new KubernetesApi(access), access.namespace)
    this.owner = owner
  }

  /** Returns null if the Lease is unreadable. Throws after `close`. */
  async read(limitMs = REQUEST_MS): Promise<Lock | null> {
    const { signal } = this.#closed
    signal.throwIfAborted()
    return (await answerWithin(limitMs, signal, (within) => this.#read(within)).catch(() => null))?.value ?? null
  }

  /** For a single read that decides what the command does. */
  readPatiently(): Promise<Lock | null> {
    return withPatience(() => this.read())
  }

  /** Answers from the last read of the Lease. */
  takeoverFrom(holder: string): Takeover | undefined {
    return takeoverFrom(holder, this.#known)
  }

  async afterLoss(holder: string, lease: Lock): Promise<void> {
    this.#known = lease
    await this.#refuseAfterTakeover(holder)
  }

  async beforeStep(holder: string): Promise<void> {
    const { wallMs, monotonicMs } = this.#renewed
    const ageMs = Math.max(Math.abs(Date.now() - wallMs), performance.now() - monotonicMs)
    if (holder !== '' && ageMs > FRESH_MS) await this.read(BEFORE_STEP_MS)
    await this.#refuseAfterTakeover(holder)
  }

  /** Until `close`, renews the Lease whenever `holder` has it. Never takes it. Calls `end` after a takeover. */
  async keep(holder: string, end: (takeover: Takeover) => Promise<void>): Promise<void> {
    const { signal } = this.#closed
    this.#end = end
    while (!signal.aborted) {
      // The steps of the rollout report an outage. Here, the next round is the remedy for each error.
      const error = await answerWithin(REQUEST_MS, signal, (within) => this.#renew(holder, within)).catch(portErrorKind)
      const pauseMs = error === 'conflict' ? AFTER_CONFLICT_MS : RENEW_SECONDS * 1000
      await sleep(pauseMs, undefined, { signal }).catch(() => undefined)
    }
  }

  close(): void {
    this.#closed.abort()
  }

  async #renew(holder: string, signal: Deadline): Promise<void> {
    const began = { wallMs: Date.now(), monotonicMs: performance.now() }
    const { value, version } = await this.#read(signal)
    if (!isSameRollout(value.holder, holder)) return this.#refuseAfterTakeover(holder)
    const signOfLife = nextSign(this.owner, new Date().toISOString(), value.signOfLife)
    await this.#records.writeLease({ ...value, signOfLife }, version, signal)
    this.#renewed = began
  }

  async #read(signal: Deadline): Promise<Versioned<LeaseRecord>> {
    const lease = await this.#records.lease(signal)
    this.#known = lease.value
    return lease
  }

  async #refuseAfterTakeover(holder: string): Promise<void> {
    const takeover = this.takeoverFrom(holder)
    if (takeover === undefined) return
    // End the rollout first. Otherwise, it would report its nodes as failed.
    await this.#end?.(takeover)
    throw failure('LeaseLost', `this rollout was silent, and ${sayTakeover(takeover)}`)
  }
}
