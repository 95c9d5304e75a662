import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import type { Workload } from '../../test/support/cluster/workloads.ts'

/** What a tool claims. */
export interface End {
  readonly kind: 'done' | 'stopped'
  readonly output: string
}

export interface Tool {
  readonly name: string
  readonly metricPrefix: string
  /** If true, a false "done" or a needless stop fails the benchmark. */
  readonly mustBeRight: boolean
  readonly describeLimits: (limitSeconds: number) => string
  readonly rebootNodes: (cluster: RealCluster, limitSeconds: number, healthy: readonly Workload[]) => Promise<End>
}

/** The limit for a drain and for the return of a node. The ratio is that of noderoll's defaults. */
export const nodeLimitSeconds = (limitSeconds: number): number => limitSeconds * 1.5
