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

/** True if the workload can spare these pods now. A whole workload can always spare the pods of one node. */
export function maySpare(demand: Demand, maxUnavailable: MaxUnavailable): boolean {
  const disturbed = disturbedPods(demand)
  return demand.pods === 0 || disturbed === 0 || disturbed + demand.pods <= limitOf(demand, maxUnavailable)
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
  return 'count' in limit ? limit.count : Math.floor(((now.wanted - missingPods(before)) * limit.percent) / 100)
}
