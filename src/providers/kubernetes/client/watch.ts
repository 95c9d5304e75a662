import type { Readable } from 'node:stream'
import { setTimeout as wait } from 'node:timers/promises'
import { z } from 'zod'
import { isFinal } from '../../../ports/errors.ts'
import type { Watching } from '../../../ports/watching.ts'
import type { KubernetesApi } from './api.ts'
import { answerError } from './errors.ts'
import { METADATA } from './objects.ts'

/** The collection to watch. `query` may contain a field selector that limits the watch to some objects. */
export interface Watched {
  /** Name of the collection in error messages, such as "the nodes". */
  readonly what: string
  readonly path: string
  readonly query: Readonly<Record<string, string>>
  /** The watch calls `begin` again at this interval, because events can be lost without an error. */
  readonly beginsEverySeconds?: number
  /** The length of one request, after which the watch continues where it was. */
  readonly endsAfterSeconds?: number
}

/** The API server ends each watch after this time. `beginsEverySeconds` replaces this default. */
const SERVER_ENDS_AFTER_SECONDS = 50
/** If a watch receives no data for its time limit plus this time, its connection is broken. noderoll then closes it. */
const GRACE_MS = 10_000
/** Pause between `begin` and the watch request. Many callers close the watch during this pause. */
const OPENS_AFTER_MS = 20
const FIRST_PAUSE_MS = 100
const LONGEST_PAUSE_MS = 10_000
/** After a list that was too large, the next list is useful only if an administrator has removed the cause. */
const AFTER_FINAL_MS = 60_000
/** Each failure makes the next pause longer. A connection that lasts longer than this resets the pause. */
const GOOD_AFTER_MS = 5_000

/** The shortest request that the API server offers. */
const CATCH_UP_SECONDS = 1

const EVENT = z.object({
  type: z.string(),
  object: z.looseObject({ metadata: METADATA.partial().loose().nullish() }),
})

export type WatchEvent = z.infer<typeof EVENT>

/** Receives the events of a watch, and decides where the watch starts. */
export interface Follower {
  /**
   * Returns the resource version at which the watch starts. The watch reports only later changes, so the follower must
   * read the current objects itself.
   */
  begin(signal: AbortSignal): Promise<string>
  /** Receives each new event, also bookmarks. If this method throws, the watch calls `begin` again. */
  tell(event: WatchEvent): void
  /** The API server has ended a request as planned, so the connection still works. */
  ended?(): void
}

interface Asker {
  readonly version: number
  answer(hasReached: boolean): void
}

/** Passes every event of a collection to `follower`, until `close` is called. Reconnects after every error. */
export class Watch implements Watching {
  readonly #api: KubernetesApi
  readonly #watched: Watched
  readonly #follower: Follower
  /** The follower has received all changes up to this resource version. Null if changes may be missing. */
  #position: string | null = null
  #connection = new AbortController()
  #isClosed = false
  #changes = 0
  readonly #askers = new Set<Asker>()

  constructor(api: KubernetesApi, watched: Watched, follower: Follower) {
    this.#api = api
    this.#watched = watched
    this.#follower = follower
    void this.#run()
  }

  close(): void {
    this.#isClosed = true
    this.#connection.abort()
    this.#answer([...this.#askers], false)
  }

  /**
   * True once the follower has each change up to this version. A quiet collection never reaches it, because all kinds
   * share one counter. Then a new request from the same position, which ends without a change, shows that none is missing.
   */
  reach(version: number): Promise<boolean> {
    if (this.#isClosed || this.#position === null || Number.isNaN(version)) return Promise.resolve(false)
    if (Number(this.#position) >= version) return Promise.resolve(true)
    return new Promise((answer) => {
      this.#askers.add({ version, answer })
      this.renew()
    })
  }

  #answer(askers: readonly Asker[], hasReached: boolean): void {
    for (const asker of askers) if (this.#askers.delete(asker)) asker.answer(hasReached)
  }

  /** Reconnects, for example after the process was paused. The API server then sends the events that were missed. */
  renew(): void {
    this.#connection.abort()
  }

  async #run(): Promise<void> {
    let failures = 0
    while (!this.#isClosed) {
      this.#connection = new AbortController()
      const beganMs = performance.now()
      const askers = [...this.#askers]
      const wasFinal = await this.#connect(this.#connection, askers).catch(isFinal)
      const hasFailed = wasFinal !== undefined && !this.#connection.signal.aborted
      if (hasFailed) this.#answer([...this.#askers], false)
      else if (askers.length + this.#askers.size > 0) continue
      if (performance.now() - beganMs > GOOD_AFTER_MS) failures = 0
      // Without a pause, noderoll could reconnect in a fast loop.
      const pauseMs = Math.min(LONGEST_PAUSE_MS, FIRST_PAUSE_MS * 2 ** failures) * (0.5 + Math.random() / 2)
      failures++
      await wait(wasFinal ? AFTER_FINAL_MS : pauseMs, undefined, { signal: this.#connection.signal, ref: false }).catch(
        () => undefined,
      )
    }
  }

  async #connect(connection: AbortController, askers: readonly Asker[]): Promise<undefined> {
    const { signal } = connection
    const { beginsEverySeconds } = this.#watched
    const usual = beginsEverySeconds ?? this.#watched.endsAfterSeconds ?? SERVER_ENDS_AFTER_SECONDS
    const endsAfterSeconds = askers.length > 0 ? CATCH_UP_SECONDS : usual
    let isSilent = false
    const giveUp = (): void => {
      isSilent = true
      connection.abort()
    }
    const silence = setTimeout(giveUp, endsAfterSeconds * 1000 + GRACE_MS)
    try {
      if (beginsEverySeconds !== undefined) this.#position = null
      if (this.#position === null) {
        this.#position = await this.#follower.begin(signal)
        await wait(OPENS_AFTER_MS, undefined, { signal })
      }
      const [openedMs, changes] = [performance.now(), this.#changes]
      for await (const line of lines(await this.#open(this.#position, endsAfterSeconds, signal))) {
        signal.throwIfAborted()
        silence.refresh()
        this.#tell(line)
      }
      if (signal.aborted) return
      this.#follower.ended?.()
      // An API server that stops also ends its requests, but early.
      if (performance.now() - openedMs < CATCH_UP_SECONDS * 900) this.#answer(askers, false)
      else if (changes === this.#changes) this.#answer(askers, true)
    } finally {
      if (isSilent) this.#answer([...this.#askers], false)
      clearTimeout(silence)
    }
  }

  async #open(resourceVersion: string, endsAfterSeconds: number, signal: AbortSignal) {
    const { what, path, query } = this.#watched
    const doing = `watch ${what}`
    const timeoutSeconds = `${endsAfterSeconds}`
    const options = { watch: 'true', resourceVersion, allowWatchBookmarks: 'true', timeoutSeconds }
    const answer = await this.#api.stream({ doing, path, query: { ...query, ...options } }, signal)
    if (!('code' in answer)) return answer
    // After status 410 (version too old) or 403 (no permission to watch), changes may be missing. Call `begin` again.
    if (answer.code === 410 || answer.code === 403) this.#position = null
    throw answerError(answer, doing)
  }

  #tell(line: string): void {
    try {
      const event = EVENT.parse(JSON.parse(line))
      if (event.type === 'ERROR') throw new Error('the watch ended with an error event')
      this.#follower.tell(event)
      this.#position = event.object.metadata?.resourceVersion ?? this.#position
      if (event.type !== 'BOOKMARK') this.#changes++
      const reached = [...this.#askers].filter(({ version }) => Number(this.#position) >= version)
      this.#answer(reached, true)
    } catch (error) {
      this.#position = null
      throw error
    }
  }
}

/** Splits a stream into lines. Drops an unfinished last line. */
async function* lines(body: Readable): AsyncGenerator<string> {
  let rest = ''
  for await (const text of body.setEncoding('utf8')) {
    const parts = `${rest}${text}`.split('\n')
    rest = parts.pop() ?? ''
    yield* parts
  }
}
