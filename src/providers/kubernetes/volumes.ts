import { z } from 'zod'
import type { VolumeRecord } from '../../core/drain/volumes.ts'
import { type Disks, podName } from '../../core/model/pods.ts'
import { unlessForbidden } from '../../ports/errors.ts'
import type { KubernetesApi } from './client/api.ts'
import { list, METADATA, understood } from './client/objects.ts'
import { readVolume } from './pods/volume-record.ts'

const DRIVER = z.object({ name: z.string(), allocatable: z.object({ count: z.number().nullish() }).nullish() })
const CSI_NODE = z.object({
  metadata: METADATA.pick({ name: true }),
  spec: z.object({ drivers: z.array(DRIVER).nullish() }),
})
const VOLUMES = { doing: 'list the persistent volumes', path: '/api/v1/persistentvolumes' }
const CSI_NODES = { doing: 'list the CSINodes', path: '/apis/storage.k8s.io/v1/csinodes' }

/** Lists the PersistentVolumes, with the number of them that each node can attach, if noderoll may read that. */
export async function listVolumes(api: KubernetesApi, signal: AbortSignal): Promise<VolumeRecord[]> {
  const { items: volumes } = await list(api, VOLUMES, readVolume, signal)
  if (volumes.every(({ driver }) => driver === undefined)) return volumes
  const reading = list(api, CSI_NODES, (item) => understood(item, CSI_NODE, CSI_NODES.doing), signal)
  const nodes = (await unlessForbidden(reading, () => null))?.items
  if (nodes === undefined) return volumes.map((one) => (one.driver ? { ...one, hasUnknownLimit: true } : one))
  const disksOf = (driver: string): Disks => ({
    resource: `disks of ${driver}`,
    limits: new Map(
      nodes.flatMap(({ metadata, spec }) => {
        const count = spec.drivers?.find(({ name }) => name === driver)?.allocatable?.count
        return typeof count === 'number' ? [[metadata.name, count]] : []
      }),
    ),
    claims: new Set(
      volumes.flatMap((one) => (one.driver === driver && !one.isReleased && one.claim ? podName(one.claim) : [])),
    ),
  })
  const byDriver = new Map<string, Disks>()
  return volumes.map((volume) => {
    const disks = volume.driver && byDriver.getOrInsertComputed(volume.driver, disksOf)
    return disks && disks.limits.size > 0 ? { ...volume, disks } : volume
  })
}
