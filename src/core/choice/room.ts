// What the free room means for the choice of nodes.

import { type Comebacks, surelyMoves } from '../drain/comeback.ts'
import { replicaSetOf } from '../drain/detached.ts'
import type { Urgency } from '../drain/urgency.ts'
import type { PodRecord } from '../model/pods.ts'
import type { Fleet } from '../pools/budget.ts'
import { rulesOfPool } from '../strategies/rules.ts'
import type { Count } from '../workloads/count.ts'

/** A blocked drain changes nothing, so it is worse than the outage of all pods that a node can have. */
const COSTS: Readonly<Record<Urgency, number>> = { budget: 1_000, lastPod: 1, none: 0 }

/** The node of a primary goes first only if a budget would block each other one. */
export const COST_OF_FAILOVER = COSTS.budget / 2

/** Returns what the drain of one node would cost for lack of room. Only for a comparison with other nodes. */
export function costOfDrain({ byUid }: Comebacks): number {
  return [...byUid.values()].filter((one) => !surelyMoves(one)).reduce((sum, { urgency }) => sum + COSTS[urgency], 0)
}

/** Parallel drains do not keep room free for each other. So each urgent pod must be sure of it in any order. */
export function mayDrainTogether({ unsure, byUid }: Comebacks): boolean {
  return unsure.every(({ uid }) => byUid.get(uid)?.urgency === 'none')
}

/** True if no pod of this workload has to wait for a machine. Only then may drains wait for each other's evictions. */
export function movesFreely({ pods, gaps }: Count, { byUid }: Comebacks): boolean {
  const moves = (pod: PodRecord): boolean =>
    replicaSetOf(pod) !== null && pod.claims.length === 0 && (!byUid.has(pod.uid) || surelyMoves(byUid.get(pod.uid)))
  return pods.every(moves) && gaps.every(({ cause }) => cause === 'starting')
}

/** Returns the pools in which noderoll adds a node before it drains one. */
export function poolsWithSpares(fleet: Fleet): Set<string> {
  const names = fleet.pools.map(({ name }) => name)
  return new Set(names.filter((name) => rulesOfPool(fleet.members, name).addsSpares?.(fleet, name)))
}
