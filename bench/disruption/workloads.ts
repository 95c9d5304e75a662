import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'
import type { Workload } from '../../test/support/cluster/workloads.ts'
import { sized } from '../size.ts'

export const START_SECONDS = sized({ full: 5, tiny: 0 })

export const BUDGET: Workload = { name: 'budget', replicas: 3, startSeconds: START_SECONDS, minAvailable: 2 }
export const SLOW: Workload = { name: 'slow', replicas: 3, startSeconds: sized({ full: 45, tiny: 0 }) }
export const SINGLE: Workload = { name: 'single', replicas: 1, startSeconds: START_SECONDS }
export const PAIR: Workload = { name: 'pair', replicas: 2, startSeconds: START_SECONDS }
export const WORKLOADS: readonly Workload[] = [BUDGET, SLOW, SINGLE, PAIR]
export const INGRESS: Workload = { name: 'ingress', replicas: 1, startSeconds: START_SECONDS }

/** Gives each run the same start: one replica on each node, and all pods of `single` and `pair` on the first node. */
export async function placeWorkloads(cluster: RealCluster): Promise<void> {
  await placeOnFirstNode(cluster, [SINGLE, PAIR])
  await cluster.deploy([BUDGET, SLOW])
  for (const workload of [BUDGET, SLOW]) {
    const nodes = new Set((await cluster.podsOf(workload)).map(({ spec }) => spec.nodeName))
    if (nodes.size !== cluster.nodes.length)
      throw new Error(`the scheduler did not spread the pods of ${workload.name}`)
  }
}

export function placeOnFirstNode(cluster: RealCluster, workloads: readonly Workload[]): Promise<void> {
  const others = cluster.nodes.slice(1).map(({ name }) => name)
  return placeAwayFrom(cluster, others, () => cluster.deploy(workloads))
}

/** Replaces all workloads with those that `deploy` creates. None of their pods gets to the `avoided` nodes. */
export async function placeAwayFrom(
  cluster: RealCluster,
  avoided: readonly string[],
  deploy: () => Promise<void>,
): Promise<void> {
  await cluster.deleteWorkloads()
  await cluster.kubectl('uncordon', ...cluster.nodes.map(({ name }) => name))
  await cluster.untilNodesAcceptPods()
  await cluster.kubectl('cordon', ...avoided)
  await deploy()
  await cluster.kubectl('uncordon', ...avoided)
  await cluster.untilNodesAcceptPods()
}
