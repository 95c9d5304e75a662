import { withListedDevices, withVolumes } from '../../core/drain/ties.ts'
import type { VolumeRecord } from '../../core/drain/volumes.ts'
import { type Finding, warning } from '../../core/findings/finding.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { hasDevices } from '../../core/model/resources.ts'
import { unlessForbidden } from '../../ports/errors.ts'
import type { Step } from '../run/define-step.ts'

const UNCHECKED: Finding = warning(
  'localVolumesUnchecked',
  'cluster',
  'noderoll cannot evict the pods with local volumes last, because it may not list PersistentVolumes',
  'Add this rule to its ClusterRole: {apiGroups: [""], resources: [persistentvolumes], verbs: [list]}',
)

const NO_LIMITS: Finding = warning(
  'diskLimitsUnchecked',
  'cluster',
  'noderoll assumes that a node can attach any number of disks, because it may not list CSINodes',
  'Add this rule to its ClusterRole: {apiGroups: [storage.k8s.io], resources: [csinodes], verbs: [list]}',
)

export interface VolumeReader {
  readonly unchecked: readonly Finding[]
  /** Returns the pods with what can tie them to a node: their volumes, and their devices. */
  addTo(pods: readonly PodRecord[]): Promise<readonly PodRecord[]>
}

/** Lists the PersistentVolumes at most once, and only if a pod has a claim. */
export function volumeReader({ connections, attempt }: Step): VolumeReader {
  const unchecked: Finding[] = []
  let volumes: readonly VolumeRecord[] | undefined
  return {
    unchecked,
    addTo: async (given) => {
      const needsNodes = given.some(({ requests }) => hasDevices(requests))
      const pods = needsNodes ? withListedDevices(given, await connections.cluster.recentNodes(attempt.signal)) : given
      if (pods.every(({ claims }) => claims.length === 0)) return pods
      volumes ??= await unlessForbidden(connections.cluster.volumes(attempt.signal), () => {
        unchecked.push(UNCHECKED)
        return []
      })
      if (unchecked.length === 0 && volumes.some((one) => one.hasUnknownLimit)) unchecked.push(NO_LIMITS)
      return withVolumes(pods, volumes)
    },
  }
}
