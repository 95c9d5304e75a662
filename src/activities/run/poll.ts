import type { Attempt } from './attempt.ts'
import { pause } from './wait.ts'

const POLL_MS = 150
const LONGEST_POLL_MS = 1_000

/** Reads until `whyWait` has no reason, or the time is over. Returns the last reading. */
export async function poll<T>(
  attempt: Attempt,
  seconds: number,
  read: () => Promise<T>,
  whyWait: (seen: T) => string | false,
): Promise<T> {
  const beganAt = performance.now()
  for (;;) {
    attempt.signal.throwIfAborted()
    const seen = await read()
    const [why, waitedMs] = [whyWait(seen), performance.now() - beganAt]
    if (why === false || waitedMs >= seconds * 1000) return seen
    await attempt.waitsFor([why])
    await pause(Math.min(LONGEST_POLL_MS, POLL_MS + waitedMs / 20), attempt.signal)
  }
}
