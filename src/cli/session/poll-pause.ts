import { isEnded, type Progress } from '../../core/model/progress.ts'

export const POLL_MS = 1_000
const LONGEST_PAUSE_MS = 15_000
const SHARE_OF_STILL_TIME = 0.1

/** True if the rollout is on hold, and no node is in progress. */
export function standsStill({ hold, nodes }: Progress): boolean {
  return Boolean(hold) && nodes.every(({ step }) => isEnded(step))
}

/** Returns the time until the next query. A hold can last for days, and Temporal Cloud bills each query. */
export function pollPauseMs({ hold }: Progress, stillForMs: number, nowMs: number): number {
  const untilEndMs = hold?.until ? Date.parse(hold.until) - nowMs : Number.POSITIVE_INFINITY
  // Do not count an end that has passed, or a wrong clock would bring back one query a second.
  const limitMs = untilEndMs > -LONGEST_PAUSE_MS ? Math.min(untilEndMs, LONGEST_PAUSE_MS) : LONGEST_PAUSE_MS
  return Math.max(POLL_MS, Math.min(stillForMs * SHARE_OF_STILL_TIME, limitMs))
}
