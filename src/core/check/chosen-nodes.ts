import { isOpenToPods, type NodeRecord } from '../model/node.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { belongsToNode } from '../workloads/room.ts'

/** Such a node has no machine to maintain. Fargate creates one for each pod. */
export function isVirtual({ labels, taints }: NodeRecord): boolean {
  return (
    labels['eks.amazonaws.com/compute-type'] === 'fargate' ||
    labels.type === 'virtual-kubelet' ||
    taints.some((taint) => taint.startsWith('virtual-kubelet.io/provider:'))
  )
}

/** True for a node of the control plane whose drain would evict nothing. */
export function isReserved(node: NodeRecord, pods: PodLookup): boolean {
  return (node.controlPlane || node.etcdRole) && !isOpenToPods(node) && pods.on(node.name).every(belongsToNode)
}
