import type { Node } from '../kinds/node.js'
import type { Pod } from '../kinds/pod.js'
import { CLAIMS, VOLUMES } from '../kinds/volume.js'
import type { Store } from '../objects/store.js'
import { meetsTerm } from './node-fit.js'

/** True if the node matches the affinity of each bound volume, as in kube-scheduler's plugin VolumeBinding. */
export function reachesVolumes(store: Store, { metadata, spec }: Pod, node: Node): boolean {
  return (spec.volumes ?? []).every(({ persistentVolumeClaim: used }) => {
    const claim = used && store.find(CLAIMS, metadata.namespace ?? '', used.claimName)
    const volume = claim && store.find(VOLUMES, '', claim.spec.volumeName ?? '')
    return volume?.spec.nodeAffinity?.required?.nodeSelectorTerms.some((term) => meetsTerm(term, node)) ?? true
  })
}
