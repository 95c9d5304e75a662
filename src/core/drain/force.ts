import type { Forced } from '../model/record.ts'
import type { DrainPolicy } from '../model/spec.ts'
import type { PodStanding } from './standing.ts'

/** Returns the oldest pod that noderoll may now delete despite its disruption budget, or null. */
export function podToForce(
  left: readonly PodStanding[],
  drainSeconds: number,
  { drainOlderThanSeconds, podOlderThanSeconds }: DrainPolicy['force'],
): PodStanding | null {
  if (drainSeconds < drainOlderThanSeconds) return null
  const old = left.filter(
    ({ pod, standing }) => standing.kind === 'held' && (pod.ageSeconds ?? -1) >= podOlderThanSeconds,
  )
  return old.sort((a, b) => (b.pod.ageSeconds ?? 0) - (a.pod.ageSeconds ?? 0))[0] ?? null
}

/** Returns `next` if noderoll may force this deletion now. Otherwise, returns `last`. */
export function claimForce(
  last: Forced | null,
  next: Forced,
  { lastForcedOlderThanSeconds }: DrainPolicy['force'],
): Forced {
  if (last === null) return next
  const ageSeconds = (Date.parse(next.at) - Date.parse(last.at)) / 1000
  if (ageSeconds >= lastForcedOlderThanSeconds) return next
  // Replace a recorded time that is invalid or far in the future. Such a time could block all later forced deletions.
  return ageSeconds > -lastForcedOlderThanSeconds ? last : { ...last, at: next.at }
}
