import { z } from 'zod'
import { type AttachmentRecord, servesManyNodes, type VolumeRecord } from '../../../core/drain/volumes.ts'
import { EXPRESSIONS, labelSelector } from '../client/label-selector.ts'
import { METADATA, understood } from '../client/objects.ts'
import { asPath } from './written-volume.ts'

const ATTACHMENT = z.object({
  metadata: METADATA,
  spec: z.object({
    nodeName: z.string(),
    source: z.object({ persistentVolumeName: z.string().nullish() }),
  }),
})

/** A PersistentVolumeClaim. Contains the name of the PersistentVolume that it is bound to. */
export const CLAIM = z.object({
  metadata: METADATA,
  spec: z.object({ volumeName: z.string().nullish() }).nullish(),
})

const TEXT = z.string().nullish()
const TERM = z.object({ matchExpressions: EXPRESSIONS, matchFields: EXPRESSIONS })
const VOLUME = z.object({
  metadata: METADATA,
  spec: z.looseObject({
    nodeAffinity: z.object({ required: z.object({ nodeSelectorTerms: z.array(TERM) }).nullish() }).nullish(),
    claimRef: z.object({ namespace: TEXT, name: TEXT }).nullish(),
    accessModes: z.array(z.string()).nullish(),
    storageClassName: TEXT,
    persistentVolumeReclaimPolicy: TEXT,
    csi: z.object({ driver: z.string() }).nullish(),
    local: z.object({ path: TEXT }).nullish(),
    hostPath: z.object({ path: TEXT }).nullish(),
  }),
  status: z.object({ phase: TEXT }).nullish(),
})

/** The CSI drivers that have taken over the disks of Kubernetes' own plugins (k8s.io/csi-translation-lib). */
const MIGRATED = Object.entries({
  awsElasticBlockStore: 'ebs.csi.aws.com',
  azureDisk: 'disk.csi.azure.com',
  cinder: 'cinder.csi.openstack.org',
  gcePersistentDisk: 'pd.csi.storage.gke.io',
  vsphereVolume: 'csi.vsphere.vmware.com',
})

export function readVolume(item: unknown): VolumeRecord {
  const { metadata, spec, status } = understood(item, VOLUME, 'read the volumes')
  const terms = spec.nodeAffinity?.required?.nodeSelectorTerms ?? []
  const zones = terms.map(({ matchExpressions }) => {
    const zone = matchExpressions?.find(({ key, operator }) => key.endsWith('/zone') && operator === 'In')
    // In a region without zones, Azure's driver writes an empty zone.
    return zone?.values?.filter((value) => value !== '') ?? []
  })
  const { claimRef } = spec
  const driver = spec.csi?.driver ?? MIGRATED.find(([field]) => spec[field])?.[1]
  const claim = claimRef?.name ? { namespace: claimRef.namespace ?? 'default', name: claimRef.name } : null
  const isGivenUp = status?.phase === 'Released' && spec.persistentVolumeReclaimPolicy === 'Delete'
  return {
    name: metadata.name,
    zones: zones.every((one) => one.length > 0) ? zones.flat() : [],
    storageClass: spec.storageClassName ?? '',
    claim,
    holdsData: (claim !== null || status?.phase === 'Bound') && !isGivenUp,
    ...(status?.phase === 'Released' && { isReleased: true }),
    ...(servesManyNodes(spec.accessModes ?? []) && { servesManyNodes: true }),
    ...(driver && { driver }),
    isNodePath: Boolean(spec.local ?? spec.hostPath),
    path: asPath((spec.local ?? spec.hostPath)?.path ?? '') || undefined,
    nodeTerms: terms.map(({ matchExpressions, matchFields }) =>
      labelSelector({ matchExpressions: [...(matchExpressions ?? []), ...(matchFields ?? [])] }),
    ),
  }
}

export function readAttachment(item: unknown): AttachmentRecord {
  const { metadata, spec } = understood(item, ATTACHMENT, 'read the volume attachments')
  return {
    name: metadata.name,
    nodeName: spec.nodeName,
    volume: spec.source.persistentVolumeName ?? null,
  }
}
