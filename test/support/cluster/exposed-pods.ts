import { setTimeout as sleep } from 'node:timers/promises'
import { type Cluster, PATIENTLY } from './cluster.ts'
import type { Workload } from './workloads.ts'

/** Returns the names of the workload's pods that are on a rebooted node at any time until `end`. */
export async function podsOnRebootedNodes(
  cluster: Cluster,
  workload: Workload,
  end: Promise<object>,
): Promise<string[]> {
  const names = new Set<string>()
  let hasEnded = false
  while (!hasEnded) {
    hasEnded = (await Promise.race([end, sleep(PATIENTLY.everyMs)])) !== undefined
    const rebooted = cluster.nodes.filter(({ boots }) => boots > 1).map(({ name }) => name)
    for (const { metadata, spec } of await cluster.podsOf(workload))
      if (rebooted.includes(spec.nodeName)) names.add(metadata.name)
  }
  return [...names]
}
