// The age of a change counts from the last machine that it has reached. A retry that gets no further renews nothing.
import type { Change } from '../model/change.ts'

/** Shorter than a week, so that a weekly job begins anew. */
const PROGRESS_MS = 6 * 24 * 3_600_000

export function isOld(at: string, nowMs: number): boolean {
  return nowMs - Date.parse(at) > PROGRESS_MS
}

/** The pools of one rollout share their age. Otherwise, the first pool of a long job would expire before the last one ends. */
export function lastProgressOf(change: Change, all: readonly Change[]): string {
  const ofRollout = all.filter(({ workedAt }) => workedAt !== undefined && workedAt === change.workedAt)
  return latest(ownProgressOf(change), ofRollout.map(ownProgressOf))
}

/** Notes how far the change has come. It keeps this time until it touches a further machine. */
export function withProgressAt(change: Change, at: string): Change {
  return { ...change, progress: { at, machines: countReached(change) } }
}

/** Returns when a rollout has last worked on the change, with or without progress. */
export function lastWorkOf({ workedAt, since, provenAt, failure, approvals }: Change): string {
  return latest(since, [workedAt, provenAt, failure?.at, ...approvals.map(({ at }) => at)])
}

/** `touchedAt` alone is not enough: it also moves if a retry fails at the same machine, or if the provider refuses a stop. */
function ownProgressOf(change: Change): string {
  const { progress, touchedAt } = change
  if (progress !== undefined && countReached(change) <= progress.machines) return progress.at
  return touchedAt ?? lastWorkOf(change)
}

/** A spare is touched, too, but it is no progress until an old machine goes. */
function countReached({ touched, due }: Change): number {
  return touched.filter((key) => key in due).length
}

function latest(first: string, others: readonly (string | null | undefined)[]): string {
  return others.reduce<string>((last, at) => (at && at > last ? at : last), first)
}
