import type { SimulatedHost } from '../../simulation/hosts/simulated-hosts.ts'
import type { Seen } from '../../test/support/cluster/database-client.ts'
import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import type { Workload } from '../../test/support/cluster/workloads.ts'

export const NODES: readonly string[] = ['w-1', 'w-2', 'w-3', 'w-4']
export const WEB: Workload = { name: 'web', replicas: 4, startSeconds: 2, minAvailable: 3 }
export const LIMIT_SECONDS = 60
export const DEFAULT_LIMIT_SECONDS = 600

interface Change {
  readonly name: string
  /** How long a tool waits for a workload. */
  readonly limitSeconds: number
  /** Fills a new cluster. Returns the healthy workloads, which must still work after the change. */
  readonly setUp: (cluster: RealCluster) => Promise<readonly Workload[]>
}

export interface BadChange extends Change {
  readonly kind: 'bad'
  /** Prepares a fault that begins with the next boot. */
  readonly plantFault: (host: SimulatedHost) => Promise<unknown>
  /** The only machine that gets the fault. Default: all. */
  readonly onlyOn?: string
  /** A workload that cannot work on a changed node. */
  readonly victim: Workload
  /** A client calls the victim during the whole rollout. */
  readonly keepsAnswering?: true
  /** A test pod can find the fault. So no pod of the victim may get to a changed node, and no request may fail. */
  readonly breaksEveryPod?: true
  /** For a victim that is a database. It must answer again at the end, with each confirmed row. */
  readonly writeRows?: (cluster: RealCluster) => Promise<() => Promise<Rescue>>
}

export interface Rescue {
  readonly crashes: number
  /** Null if the database is still down. */
  readonly writes: Seen | null
}

export interface GoodChange extends Change {
  readonly kind: 'good'
  /** In the order of `afterReboots`. */
  readonly events: readonly ClusterEvent[]
}

/** Something that happens during a rollout, but not because of it. */
export interface ClusterEvent {
  readonly afterReboots: number
  readonly happen: (cluster: RealCluster) => Promise<unknown>
}

/** A reboot of all nodes. */
export type Scenario = BadChange | GoodChange

export function changedNodes({ nodes }: RealCluster): string[] {
  return nodes.filter(({ boots }) => boots > 1).map(({ name }) => name)
}
