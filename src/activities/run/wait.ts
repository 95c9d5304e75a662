import { type FailureType, failure } from '../../api/failures.ts'
import type { Remedy } from '../../core/findings/remedy.ts'
import { sayReasons } from '../../core/text/lists.ts'
import { pauseBeforeCheck } from '../../core/time/pauses.ts'
import { isTemporary } from '../../ports/errors.ts'
import type { Watching } from '../../ports/watching.ts'
import type { Attempt } from './attempt.ts'

/**
 * The result of a check, or the reasons to wait.
 * - `remedies`: the ways out, if the wait ends at its time limit.
 * - `checks`: those of the test pod that fail.
 * - `shown`: people see this instead of `why`, whose errors are normal for now. A failure still contains `why`.
 * - `isError`: a request has failed, and the step repeats it.
 * - `atOnce`: the check has just started a change, so check again immediately.
 * - `againMs`: all conditions are met, but must stay met for this time. Then check again, even after the time limit.
 * - `usualMs`: an operation is in progress that took this long last time.
 */
export type Seen<T> =
  | { readonly done: T }
  | {
      readonly why: readonly string[]
      readonly remedies?: readonly Remedy[]
      readonly checks?: readonly string[]
      readonly shown?: string | null
      readonly isError?: true
      readonly atOnce?: true
      readonly againMs?: number
      readonly usualMs?: number | undefined
    }

export interface Waiting<T> {
  look(): Promise<Seen<T>>
  /**
   * Starts watches. Each watch calls `wake` when it starts and after each change. `waitFor` starts them only after the
   * first check, because most waits end there and each watch needs a connection.
   */
  watch?(wake: () => void): readonly Watching[]
  /** True if `look` reads its data from the watches. `waitFor` then starts the watches before the first check. */
  readonly watchesFirst?: boolean
  /** True if `look` reads some data without a watch, for example from etcd. `waitFor` then calls `look` more often. */
  readonly partlyWatched?: boolean
  /** Minimum pause between two checks, even if the watches report many changes. `waitFor` reads it after each check. */
  readonly leastSeconds?: number
  /** Longest time between two checks, in case a watch no longer reports changes. The default is 5 s. */
  readonly slowestSeconds?: number
  /**
   * Time limit for all attempts of the activity together. With a limit, `waitFor` keeps waiting after temporary errors
   * of the cluster or the provider. If `limit` is null, `waitFor` throws these errors.
   */
  readonly limit: TimeLimit | null
}

export interface TimeLimit {
  readonly seconds: number
  /** Returns the error to throw after the time limit. `why` contains the reasons of the last check. */
  fail(why: readonly string[], remedies?: readonly Remedy[], checks?: readonly string[]): Error
}

/** Returns a time limit with an error such as "the cluster was not ready within 600 s (preflight.timeout): …". */
export function timeLimit(seconds: number, setting: string, type: FailureType, what?: string): TimeLimit {
  const start = what ? `${what} within ${seconds} s (${setting}):` : `after ${seconds} s (${setting}),`
  return {
    seconds,
    fail: (why, remedies, checks) => failure(type, `${start} ${sayReasons(why)}`, { remedies, checks }),
  }
}

/** Repeats `look` until it returns a result. Calls it after each watch event, and at intervals if no event arrives. */
export async function waitFor<T>(attempt: Attempt, waiting: Waiting<T>): Promise<T> {
  const { limit, slowestSeconds = 5 } = waiting
  const slowest = slowestSeconds * 1000
  const leftMs = (): number => (limit === null ? slowest : limit.seconds * 1000 - attempt.sinceScheduledMs())
  let beganAt = performance.now()
  let wake: () => void = () => undefined
  let changed = false
  let watches: readonly Watching[] | null = null
  const watched = () =>
    waiting.watch?.(() => {
      changed = true
      wake()
    }) ?? []
  try {
    if (waiting.watchesFirst) watches = watched()
    for (;;) {
      attempt.signal.throwIfAborted()
      changed = false
      const lookedAt = performance.now()
      const beganLate = leftMs() < 0
      const seen: Seen<T> = await waiting.look().catch((error: unknown) => {
        if (limit === null || !isTemporary(error)) throw error
        return { why: [error.message], isError: true }
      })
      if ('done' in seen) return seen.done
      const left = leftMs()
      // A check that begins after the time limit may judge differently. A failed request could hang again.
      const isLastCheck = beganLate || (seen.isError === true && left < 0)
      if (limit !== null && isLastCheck && seen.againMs === undefined)
        throw limit.fail(seen.why, seen.remedies, seen.checks)
      if (seen.atOnce) {
        beganAt = performance.now()
        continue
      }
      watches ??= watched()
      const endedAt = performance.now()
      const rest = waiting.leastSeconds === undefined ? 0 : endedAt - lookedAt
      await attempt.waitsFor(seen.shown ? [seen.shown] : seen.why, seen.isError)
      const waited = performance.now() - beganAt
      const isWatched = watches.length > 0 && waiting.partlyWatched !== true
      const growing = isWatched ? slowest : Math.max(pauseBeforeCheck(waited, seen.usualMs ?? null), rest)
      const until = (seen.againMs ?? Math.max(left, 0)) + 1
      if (!changed)
        await pause(Math.min(slowest, growing, until), attempt.signal, (now) => {
          wake = now
        })
      if (!changed) continue
      const restsUntil = endedAt + Math.min(until, Math.max((waiting.leastSeconds ?? 0) * 1000, rest))
      await pause(restsUntil - performance.now(), attempt.signal, () => undefined)
    }
  } finally {
    for (const watch of watches ?? []) watch.close()
  }
}

/** Resolves after the given time, when `wake` is called, or when the signal aborts. */
export async function pause(
  ms: number,
  signal: AbortSignal,
  giveWake: (wake: () => void) => void = () => undefined,
): Promise<void> {
  if (ms <= 0) return
  await new Promise<void>((resolve) => {
    const end = () => {
      clearTimeout(timer)
      signal.removeEventListener('abort', end)
      resolve()
    }
    const timer = setTimeout(end, ms)
    signal.addEventListener('abort', end)
    giveWake(end)
  })
}
