import type { PodsLeft } from '../../core/drain/filters.js'
import { groupOf, whoseTurn } from '../../core/drain/order.js'
import type { Standing } from '../../core/drain/standing.js'
import type { PodRecord } from '../../core/model/pods.js'
import type { EvictionOrder } from '../../core/model/spec.js'
import { workloadOf } from '../../core/workloads/workload.js'
import type { Balancers } from './balancers.js'
import type { LastPods } from './last-pods.js'
import type { Pacer } from './pacer.js'
import type { Successors } from './successors.js'

export interface Guards {
  readonly starting: Successors
  readonly pacing: Pacer
  readonly last: LastPods
  readonly balancers: Balancers
}

interface NextEvictions {
  readonly now: readonly PodRecord[]
  /** By UID, the pods that wait for a successor, a load balancer or their order. All other pods wait because they go last. */
  readonly waiting: ReadonlyMap<string, Standing>
}

/** Decides which pods to evict now. Each wait that can come first does so while the tied pods still run. */
export async function nextEvictions(
  left: Pick<PodsLeft, 'evict' | 'wait'>,
  order: EvictionOrder,
  { starting, pacing, last, balancers }: Guards,
): Promise<NextEvictions> {
  const { pods, kept, isLast } = groupOf(left, order, last.goesLast)
  const evictable = new Set(left.evict.map(({ pod }) => pod))
  const due = pods.filter((pod) => evictable.has(pod))
  const waiting = new Map<string, Standing>()
  const queue = (later: readonly PodRecord[]): void => {
    for (const { uid } of later) waiting.set(uid, { kind: 'queued' })
  }
  const later = [...evictable].filter((pod) => !due.includes(pod) && !kept.includes(pod))
  queue(later)

  const moving = await starting.start(due)
  const ready = isLast && moving.size > 0 ? [] : due.filter(({ uid }) => !moving.has(uid))
  // This wait comes before the pace, whose count must be fresh at the eviction.
  const needed = new Map([...moving, ...(await balancers.hold({ group: pods, due: ready, later, isLast }))])
  for (const [uid, why] of needed) waiting.set(uid, { kind: 'waits', why })
  if (isLast && moving.size > 0) return { now: [], waiting }

  // Request these evictions although they will fail: an operator may move its pod only after such a request.
  const refused = isLast ? await last.refused(due) : []
  if (refused.length > 0 || (isLast && needed.size > 0))
    return { now: refused.filter(({ uid }) => !needed.has(uid)), waiting }

  const paced = await pacing.hold(due.filter(({ uid }) => !needed.has(uid)))
  for (const [uid, standing] of paced) waiting.set(uid, standing)
  const free = due.filter(({ uid }) => !waiting.has(uid))
  if (!isLast) return { now: free, waiting }

  const slow = new Set(due.filter(({ uid }) => paced.has(uid)).map(workloadOf))
  if (slow.size > 0) return { now: free.filter((pod) => slow.has(workloadOf(pod))), waiting }

  const all = pods.map((pod) => ({ pod }))
  const turn = new Set(whoseTurn(all, order).map(({ pod }) => pod))
  queue(free.filter((pod) => !turn.has(pod)))
  return { now: free.filter((pod) => turn.has(pod)), waiting }
}
