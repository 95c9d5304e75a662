import type { Node } from '../kinds/node.ts'
import type { Pod } from '../kinds/pod.ts'
import { CLAIMS, CSI_NODES, VOLUMES } from '../kinds/volume.ts'
import type { Store } from '../objects/store.ts'
import { meetsTerm } from './node-fit.ts'

/** True if the node matches the affinity of each bound volume, as in kube-scheduler's plugin VolumeBinding. */
export function reachesVolumes(store: Store, pod: Pod, node: Node): boolean {
  return volumesOf(store, pod).every(
    ({ spec }) => spec.nodeAffinity?.required?.nodeSelectorTerms.some((term) => meetsTerm(term, node)) ?? true,
  )
}

/** As kube-scheduler's plugin NodeVolumeLimits, for bound CSI volumes. A volume that the node already has is free. */
export function canAttachVolumes(store: Store, pod: Pod, node: Node, others: readonly Pod[]): boolean {
  return (store.find(CSI_NODES, '', node.metadata.name)?.spec.drivers ?? []).every(({ name, allocatable }) => {
    const handlesOf = (one: Pod): string[] =>
      volumesOf(store, one).flatMap(({ spec: { csi } }) => (csi?.driver === name ? csi.volumeHandle : []))
    const attached = new Set(others.flatMap(handlesOf))
    const all = new Set([...attached, ...handlesOf(pod)])
    return all.size === attached.size || all.size <= (allocatable?.count ?? Infinity)
  })
}

function volumesOf(store: Store, { metadata, spec }: Pod) {
  return (spec.volumes ?? []).flatMap(({ persistentVolumeClaim: used }) => {
    const claim = used && store.find(CLAIMS, metadata.namespace ?? '', used.claimName)
    return (claim && store.find(VOLUMES, '', claim.spec.volumeName ?? '')) ?? []
  })
}
