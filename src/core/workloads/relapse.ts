// A workload that has recovered and failed again must then stay well for longer, as a restarted container must.

import type { WorkloadId } from '../model/workload-state.ts'
import type { Judged } from './judgement.ts'

/** The times count from the start of the wait. */
export interface Healing {
  /** Null while the workload is harmed. */
  readonly since: number | null
  /** The length of its longest recovery that did not last. */
  readonly ranSeconds: number
}

export type Healings = ReadonlyMap<WorkloadId, Healing>

/** Forgets each workload that has stayed well until its time in `doubted`. */
export function healingsAfter(
  before: Healings,
  doubted: ReadonlyMap<WorkloadId, number>,
  judged: readonly Judged[],
  now: number,
): Healings {
  const after = new Map<WorkloadId, Healing>()
  for (const { id, verdict } of judged) {
    const last = before.get(id)
    const since = last?.since ?? now
    const ranSeconds = last?.ranSeconds ?? 0
    const isOnTrial = last !== undefined && now <= (doubted.get(id) ?? -1)
    if (verdict === 'harmed') after.set(id, { since: null, ranSeconds: Math.max(ranSeconds, now - since) })
    else if (isOnTrial) after.set(id, { since, ranSeconds })
  }
  return after
}
