import { CRITICAL_CLASSES, type PodRecord } from '../model/pods.ts'
import type { EvictionOrder } from '../model/spec.ts'
import { type PodsLeft, selectsPod } from './filters.ts'
import { hasItsTurn, type PodStanding, type Standing } from './standing.ts'

/** The lowest priority of Kubernetes' built-in priority classes. User-defined classes must have a lower priority. */
const CRITICAL_PRIORITY = 2_000_000_000

export function isCritical({ priority, priorityClass }: PodRecord): boolean {
  return priority >= CRITICAL_PRIORITY || CRITICAL_CLASSES.includes(priorityClass)
}

/** Returns the number of a pod's eviction group. The group with the lowest number comes first. */
function turnOf(pod: PodRecord, order: EvictionOrder): number {
  switch (order.by) {
    case 'together':
      return 0
    case 'criticalLast':
      return isCritical(pod) ? 1 : 0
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

export interface Group {
  readonly pods: readonly PodRecord[]
  /** The tied pods that wait for this group. */
  readonly kept: readonly PodRecord[]
  /** True if the group consists of tied pods. */
  readonly isLast: boolean
}

/** Like `whoseTurn`, but tied pods go last: by default of the whole node, and in another order of their own group. */
export function groupOf(
  { evict, wait }: Pick<PodsLeft, 'evict' | 'wait'>,
  order: EvictionOrder,
  isTied: (pod: PodRecord) => boolean,
): Group {
  const all = [...evict, ...wait]
  const podsOf = (some: typeof all): PodRecord[] => some.map(({ pod }) => pod)
  if (order.by === 'together') return { pods: podsOf(all), kept: [], isLast: false }
  const open = order.by === 'criticalLast' ? all : whoseTurn(all, order)
  const tied = open.filter((one) => isTied(one.pod) && (one.pod.terminating || evict.includes(one)))
  const first = open.filter((one) => !tied.includes(one))
  if (first.length === 0) return { pods: podsOf(tied), kept: [], isLast: true }
  return { pods: podsOf(whoseTurn(first, order)), kept: podsOf(tied), isLast: false }
}

/** True if the API server refuses to evict each pod whose turn it is. */
export function isRefused(left: readonly PodStanding[]): boolean {
  const current = left.filter(hasItsTurn)
  return current.length > 0 && current.every(({ standing }) => isRefusal(standing))
}

export function isRefusal({ kind }: Standing): boolean {
  return kind === 'held' || kind === 'later'
}

/** True if the API server refuses to evict each pod of the current group, while a later group waits. */
export function isOrderStalled(left: readonly PodStanding[]): boolean {
  return left.some(({ standing }) => standing.kind === 'queued') && isRefused(left)
}

/** The order after a stall. Unlike `together`, it still keeps the tied pods. */
export const ONE_GROUP: EvictionOrder = { by: 'selectors', groups: ['rest'] }

export function stallSeconds(limitSeconds: number): number {
  return Math.min(60, limitSeconds / 3)
}
