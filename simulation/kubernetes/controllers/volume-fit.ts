import type { Node } from '../kinds/node.ts'
import type { Pod } from '../kinds/pod.ts'
import { CLAIMS, VOLUMES } from '../kinds/volume.ts'
import type { Store } from '../objects/store.ts'
import { meetsTerm } from './node-fit.ts'

/** True if the node matches the affinity of each bound volume, as in kube-scheduler's plugin VolumeBinding. */
export function reachesVolumes(store: Store, { metadata, spec }: Pod, node: Node): boolean {
  return (spec.volumes ?? []).every(({ persistentVolumeClaim: used }) => {
    const claim = used && store.find(CLAIMS, metadata.namespace ?? '', used.claimName)
    const volume = claim && store.find(VOLUMES, '', claim.spec.volumeName ?? '')
    return volume?.spec.nodeAffinity?.required?.nodeSelectorTerms.some((term) => meetsTerm(term, node)) ?? true
  })
}
