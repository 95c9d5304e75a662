import { candidatesAmong } from '../capacity/candidates.js'
import { zoneOf } from '../cluster/zones.js'
import type { NodeRecord } from '../model/node.js'
import type { PodRecord } from '../model/pods.js'
import type { PodLookup } from '../workloads/pod-lookup.js'
import { workloadOf } from '../workloads/workload.js'

/**
 * Returns a test of whether a rule for spreading can keep a pod Pending while its node is cordoned. The scheduler still
 * counts that node, so it matters if each node has a replica, or if the zone has no other node.
 */
export function isLoneInDomain(nodes: readonly NodeRecord[], pods: PodLookup): (pod: PodRecord) => boolean {
  const nodesFor = candidatesAmong(nodes, (node) => node)
  const zones = new Map(nodes.map((node) => [node.name, zoneOf({ node })]))
  return (pod) => {
    if (!pod.hasHardSpread && pod.avoidsNearby === undefined) return false
    const zone = zones.get(pod.nodeName ?? '')
    const others = nodesFor(pod).filter(({ name }) => name !== pod.nodeName)
    const fillsAllNodes = pods.of(workloadOf(pod) ?? '').length > others.length
    return fillsAllNodes || !others.some(({ name }) => zones.get(name) === zone)
  }
}
