import type { Pausable } from '../../core/time/pausable.ts'
import type { Attempt } from './attempt.ts'
import { pause } from './wait.ts'

/** Even a hundred calculations at once then delay a heartbeat by only two seconds. */
const SLICE_MS = 20

/** Runs a long calculation in slices. All steps share one thread, and each gives up if its heartbeats stall. */
export async function withPauses<Result>({ signal }: Pick<Attempt, 'signal'>, work: Pausable<Result>): Promise<Result> {
  let resumedAtMs = performance.now()
  for (;;) {
    const next = work.next()
    if (performance.now() - resumedAtMs >= SLICE_MS) {
      await pause(1, signal)
      signal.throwIfAborted()
      resumedAtMs = performance.now()
    }
    if (next.done) return next.value
  }
}

/** Runs a calculation that has no slices, and pauses if it was long. So several of them do not add up to a stall. */
export function asSlice<Result>(attempt: Pick<Attempt, 'signal'>, work: () => Result): Promise<Result> {
  function* slice(): Pausable<Result> {
    yield
    return work()
  }
  return withPauses(attempt, slice())
}
