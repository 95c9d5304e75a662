// What has gone wrong in the soak of a move, although it may have healed by its end.

import type { WorkloadId } from '../model/workload-state.ts'
import type { DownSpan } from './outage-log.ts'

/**
 * Returns the workloads that have gone down since `soakAtMs`. An outage from before the soak excuses those that begin
 * during it, because they may be its clients. A node that dies, as a spot node does, says nothing about its pool.
 */
export function downInSoak(
  spans: readonly DownSpan[],
  soakAtMs: number,
  readyNodes: ReadonlySet<string>,
): WorkloadId[] {
  const calmAtMs = Math.max(soakAtMs, ...spans.flatMap(({ fromMs, toMs }) => (fromMs < soakAtMs ? toMs : [])))
  const own = spans.filter(({ fromMs, node = '' }) => fromMs > calmAtMs && readyNodes.has(node))
  return [...new Set(own.map(({ id }) => id))]
}
