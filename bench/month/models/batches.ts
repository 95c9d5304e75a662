import { chanceOf } from '../../workload-mix.ts'
import type { ClusterNode } from '../cluster.ts'

/** The simulated scheduler puts replicas on neighboring nodes. Batches in the order of the names would look too bad. */
export function shuffledBatches(nodes: readonly ClusterNode[], size: number): ClusterNode[][] {
  const left = [...nodes].sort((a, b) => chanceOf(a.name, 'order') - chanceOf(b.name, 'order'))
  const batches: ClusterNode[][] = []
  while (left.length > 0) batches.push(left.splice(0, size))
  return batches
}

export function batchesByZone(nodes: readonly ClusterNode[], size: number): ClusterNode[][] {
  const zones = [...new Set(nodes.map(({ zone }) => zone))]
  const nodesIn = (zone: string): ClusterNode[] => nodes.filter((node) => node.zone === zone)
  return zones.flatMap((zone) => shuffledBatches(nodesIn(zone), size))
}
