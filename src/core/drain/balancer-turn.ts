import type { PodRecord } from '../model/pods.ts'
import { belongsToNode } from '../workloads/room.ts'
import { type ExternalService, type Route, servesFor } from './routes.ts'

/** Where a drain stands in its order. */
export interface EvictionTurn {
  readonly group: readonly PodRecord[]
  /** The pods of `group` that the drain wants to evict now. */
  readonly due: readonly PodRecord[]
  /** The pods of later groups. */
  readonly later?: readonly PodRecord[]
  /** True if the pods of `group` cannot move. */
  readonly isLast: boolean
}

export interface BalancerFacts extends EvictionTurn {
  readonly routes: readonly Route[]
  readonly isExcluded: boolean
  /** True if this node has a settle time. */
  readonly settles: boolean
  /** True if a disruption budget would refuse one of the last evictions. */
  readonly isRefused: boolean
  /** The UIDs of the pods that have had their settle time, and still run. */
  readonly overdue: ReadonlySet<string>
}

export interface BalancerTurn {
  /** Whether the node must be out of its load balancers now. */
  readonly exclude: boolean
  /** The due pods that may go only after the node has been out for the settle time. */
  readonly afterSettle: readonly PodRecord[]
  /** The due pods whose successors the load balancers may not have found yet. */
  readonly afterDiscovery: readonly PodRecord[]
  /** The due pods that get no settle time, because it would cut off another Service. */
  readonly unsettled: readonly PodRecord[]
}

/** The time of the clouds' slowest health checks. A drain can wait three times within its time limit. */
export function defaultSettleSeconds(timeoutSeconds: number): number {
  return Math.min(60, Math.floor(timeoutSeconds / 4))
}

/** True if the default applies to this pod. A node that does not stop still passes requests on, and keeps its own pods. */
export function needsSettle(service: ExternalService, pod: PodRecord, stopsNode: boolean): boolean {
  return service.hasBalancer && servesFor(service, pod) && (stopsNode || (service.isLocal && !belongsToNode(pod)))
}

/**
 * A node stays in its load balancers while they reach a pod only through it. With a settle time, it leaves them before
 * the eviction of such a pod, unless another Service needs the node. It returns if the drain then keeps the last pod of
 * a Service running.
 */
export function balancerTurn(facts: BalancerFacts): BalancerTurn {
  const { routes, group, due, later = [] } = facts
  if (routes.length === 0) return { exclude: true, afterSettle: due, afterDiscovery: [], unsettled: [] }
  const has = (pod: PodRecord, others: Route['others']): boolean =>
    routes.some((route) => route.pod.uid === pod.uid && route.others === others)
  const isNeeded = (pod: PodRecord): boolean => has(pod, 'none') || has(pod, 'new')
  const afterDiscovery = due.filter((pod) => has(pod, 'new'))
  const isLast = facts.isLast && !later.some(isNeeded)
  // Tied pods are down from their eviction on, so the settle time comes first.
  const isFinal = isLast && !facts.isRefused && afterDiscovery.length === 0
  const settling = due.filter(
    (pod) => facts.settles && !facts.overdue.has(pod.uid) && (isFinal || (has(pod, 'serving') && !isNeeded(pod))),
  )
  const served = routes.map(({ pod }) => pod)
  // A pod can wait for another one of its group, but not for one that goes after it.
  const cutsOff = !isFinal && served.some((pod) => has(pod, 'none') && !group.some(({ uid }) => uid === pod.uid))
  const [afterSettle, unsettled] = cutsOff ? [[], settling] : [settling, []]
  const staying = isLast ? group : served
  const mustLeave = afterSettle.length > 0 && (isFinal || !served.some(isNeeded))
  const mustReturn = staying.some((pod) => isNeeded(pod) && !pod.terminating)
  return { exclude: mustLeave || (facts.isExcluded && !mustReturn), afterSettle, afterDiscovery, unsettled }
}
