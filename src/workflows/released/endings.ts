import type { BatchFailure, Ending } from '../outcome.js'

export function failedWith(failure: BatchFailure): Ending {
  return { kind: 'failed', failures: [failure] }
}

/** Combines the results of several nodes. A failure takes precedence over a cancellation. */
export function oneEnding(ends: readonly Ending[]): Ending {
  const failures = ends.flatMap((end) => (end.kind === 'failed' ? end.failures : []))
  if (failures.length > 0) return { kind: 'failed', failures }
  return ends.find(({ kind }) => kind === 'cancelled') ?? { kind: 'done' }
}
