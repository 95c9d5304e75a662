import type { MaxUnavailable } from '../model/pool.js'
import type { BudgetRecord } from '../pods.js'
import { isDaemonSet, lostPods, missingPods, type Replicas, type WorkloadId } from './workload.js'

/** What the change of one more node would take from a workload. */
export interface Demand {
  readonly id: WorkloadId
  readonly before: Replicas
  readonly now: Replicas
  /** The Ready pods of the workload on this node. */
  readonly pods: number
  /** Its Ready pods on the nodes in progress. */
  readonly leaving: number
  readonly nodesInProgress: number
  readonly budget: Pick<BudgetRecord, 'expectedPods' | 'desiredHealthy'> | null
  readonly isEvicted: boolean
}

/** True if the change of this node may begin. For a whole workload it always may, because the drain sets the pace. */
export function maySpare(demand: Demand, maxUnavailable: MaxUnavailable): boolean {
  const disturbed = disturbedPods(demand)
  return demand.pods === 0 || disturbed === 0 || disturbed + demand.pods <= limitOf(demand, maxUnavailable)
}

/** Returns how many pods a workload without a disruption budget can lose at the same time. */
export function podsAtOnce(before: Replicas, now: Replicas, limit: MaxUnavailable): number {
  const share = (percent: number): number => Math.floor(((now.wanted - missingPods(before)) * percent) / 100)
  return Math.max(1, 'count' in limit ? limit.count : share(limit.percent))
}

function disturbedPods({ id, before, now, leaving, nodesInProgress, budget, isEvicted }: Demand): number {
  // A DaemonSet needs no pod on a node that is out of service.
  if (isDaemonSet(id)) return Math.max(0, lostPods(before, now) - nodesInProgress)
  const missing = Math.max(0, missingPods(now) - missingPods(before))
  // The API server keeps parallel evictions within a budget. Without a drain, only noderoll can do this.
  return budget !== null && isEvicted ? missing : missing + leaving
}

function limitOf({ before, now, budget }: Demand, limit: MaxUnavailable): number {
  if (budget !== null) return budget.expectedPods - budget.desiredHealthy - missingPods(before)
  return podsAtOnce(before, now, limit)
}
