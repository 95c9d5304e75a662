// Rules of the scheduler that noderoll does not follow, and that can keep a pod Pending until its node is back.

import { candidatesAmong } from '../capacity/candidates.ts'
import { zoneOf } from '../cluster/zones.ts'
import { mayBeTied } from '../drain/ties.ts'
import type { Cause } from '../findings/finding.ts'
import type { NodeRecord } from '../model/node.ts'
import type { PodRecord } from '../model/pods.ts'
import type { Pausable } from '../time/pausable.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { workloadOf } from '../workloads/workload.ts'
import type { ImpactFacts } from './impact-facts.ts'

export type Doubt = Cause & { readonly remedy: string }

export const SPREAD: Doubt = {
  reason: 'it has a strict rule for spreading',
  remedy: 'Add a node, or make that rule a preference',
}
const DEVICES: Doubt = {
  reason: 'it needs devices that the other nodes may lack',
  remedy: 'Check that another node has enough free devices',
}

/** Returns the doubts by the UID of the pod. A spare is like the pod's own node, but empty. */
export function* doubtsOf(
  { nodes, pods, drains }: Pick<ImpactFacts, 'nodes' | 'pods' | 'drains'>,
  lookup: PodLookup,
): Pausable<Map<string, Doubt>> {
  const isLone = isLoneInDomain(nodes, lookup)
  const doubts = new Map<string, Doubt>()
  for (const pod of pods) {
    const { avoidsNearby, hasDeviceClaim } = pod
    if (!(avoidsNearby || hasDeviceClaim) || !mayBeTied(pod) || drains.get(pod.nodeName ?? '')?.hasSpare) continue
    if (hasDeviceClaim || isLone(pod)) doubts.set(pod.uid, hasDeviceClaim ? DEVICES : SPREAD)
    yield
  }
  return doubts
}

/** The scheduler still counts a cordoned node. That matters if each node has a replica, or if the zone has no other node. */
function isLoneInDomain(nodes: readonly NodeRecord[], pods: PodLookup): (pod: PodRecord) => boolean {
  const nodesFor = candidatesAmong(nodes, (node) => node)
  const zones = new Map(nodes.map((node) => [node.name, zoneOf({ node })]))
  return (pod) => {
    const [all, zone] = [nodesFor(pod), zones.get(pod.nodeName ?? '')]
    const isOther = ({ name }: NodeRecord): boolean => name !== pod.nodeName
    const replicas = pods.of(workloadOf(pod) ?? '').length
    const fillsAllNodes = replicas >= all.length && replicas > all.filter(isOther).length
    return fillsAllNodes || !all.some((node) => isOther(node) && zones.get(node.name) === zone)
  }
}
