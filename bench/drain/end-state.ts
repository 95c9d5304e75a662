import type { RealCluster } from '../../test/support/cluster/real-cluster.ts'

/** Throws unless these nodes have no pod, and are the only cordoned ones. */
export async function requireDrained(cluster: RealCluster, nodes: readonly string[]): Promise<void> {
  await requireCordoned(cluster, nodes)
  const left = (await cluster.api.list('/api/v1/pods')).filter(({ spec }) => nodes.includes(spec.nodeName))
  if (left.length > 0) throw new Error(`the drain has left ${left.map(({ metadata }) => metadata.name).join(', ')}`)
}

export async function requireCordoned(cluster: RealCluster, wanted: readonly string[]): Promise<void> {
  const found = (await cluster.nodeObjects()).flatMap(({ metadata, spec }) => (spec.unschedulable ? metadata.name : []))
  if (found.join() !== wanted.join()) throw new Error(`the cordoned nodes are [${found}] instead of [${wanted}]`)
}

/** noderoll may end only when this holds. kubectl does not wait for it. */
export async function requireReady(cluster: RealCluster): Promise<void> {
  const unsettled = await cluster.unsettledWorkloads()
  if (unsettled.length > 0) throw new Error(`noderoll has ended before ${unsettled.join(', ')} had all pods Ready`)
}
