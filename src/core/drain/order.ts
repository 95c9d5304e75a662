import { CRITICAL_CLASSES, type PodRecord } from '../pods.js'
import type { EvictionOrder } from '../spec.js'
import { selectsPod } from './filters.js'
import type { PodStanding } from './standing.js'

/** The lowest priority of Kubernetes' built-in priority classes. User-defined classes must have a lower priority. */
const CRITICAL_PRIORITY = 2_000_000_000

/** Returns the number of a pod's eviction group. The group with the lowest number comes first. */
function turnOf(pod: PodRecord, order: EvictionOrder): number {
  switch (order.by) {
    case 'together':
      return 0
    case 'criticalLast':
      return pod.priority >= CRITICAL_PRIORITY || CRITICAL_CLASSES.includes(pod.priorityClass) ? 1 : 0
    case 'priority':
      return pod.priority
    case 'selectors': {
      const { groups } = order
      const found = groups.findIndex((group) => group !== 'rest' && selectsPod(group, pod))
      if (found >= 0) return found
      return groups.includes('rest') ? groups.indexOf('rest') : groups.length
    }
    default:
      return order satisfies never
  }
}

/** Returns the pods of the current eviction group. The next group starts when no pod of this group is left. */
export function whoseTurn<T extends { readonly pod: PodRecord }>(left: readonly T[], order: EvictionOrder): T[] {
  const turns = left.map(({ pod }) => turnOf(pod, order))
  const first = Math.min(...turns)
  return left.filter((_, index) => turns[index] === first)
}

/** True if the API server refuses to evict each pod of the current group, while a later group waits. */
export function isOrderStalled(left: readonly PodStanding[]): boolean {
  const kinds = left.map(({ standing }) => standing.kind)
  // A paced pod may wait for a pod of its workload whose eviction is refused.
  const current = kinds.filter((kind) => kind !== 'queued' && kind !== 'paced')
  return kinds.includes('queued') && current.length > 0 && current.every((kind) => kind === 'held' || kind === 'later')
}

/**
 * Returns how long a stalled drain keeps its order. An operator may protect its pod until a critical pod has left the
 * node. Only the default order ends, because the author of a spec may depend on any other order.
 */
export function orderPatienceSeconds({ by }: EvictionOrder, limitSeconds: number): number {
  return by === 'criticalLast' ? Math.min(60, limitSeconds / 3) : Number.POSITIVE_INFINITY
}
