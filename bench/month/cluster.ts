import { type App, appsWith, chanceOf, mostUnavailableOf } from '../workload-mix.ts'

export interface ClusterNode {
  readonly name: string
  readonly zone: string
  readonly restartSeconds: number
}

export interface Cluster {
  readonly nodes: readonly ClusterNode[]
  readonly apps: readonly App[]
}

export const ZONE_LABEL = 'topology.kubernetes.io/zone'
export const PODS_PER_NODE = 30
const ZONES = 3
/** For the update and the reboot of a host, give or take a fifth. */
const NODE_SECONDS = 210

export function clusterOf(nodeCount: number): Cluster {
  const nodes = Array.from({ length: nodeCount }, (_, at): ClusterNode => {
    const name = `w-${at + 1}`
    return { name, zone: `zone-${at % ZONES}`, restartSeconds: NODE_SECONDS * (0.8 + 0.4 * chanceOf(name)) }
  })
  return { nodes, apps: appsWith(nodeCount * PODS_PER_NODE) }
}

/** Each new PDB states the limit that the benchmark measures. */
export function withAllBudgets({ nodes, apps }: Cluster): Cluster {
  return { nodes, apps: apps.map((app) => (app.replicas > 1 ? { ...app, budget: mostUnavailableOf(app) } : app)) }
}
