import type { PodVolume } from '../model/pods.ts'

/** A volume that Kubernetes has attached to a node, or will attach. */
export interface AttachmentRecord {
  readonly name: string
  readonly nodeName: string
  /** Name of the PersistentVolume. Null for an inline volume of a pod. */
  readonly volume: string | null
}

export interface VolumeRecord extends PodVolume {
  readonly name: string
  /** The zones in which pods can use this PersistentVolume. Empty if it works in all zones. */
  readonly zones: readonly string[]
  /** Empty if the volume has no class. */
  readonly storageClass: string
  readonly claim: { readonly namespace: string; readonly name: string } | null
  /** True if the volume has a claim, or if Kubernetes retains its data after the deletion of its claim. */
  readonly holdsData: boolean
  /** Set if noderoll may not read how many disks of its driver a node can attach. */
  readonly hasUnknownLimit?: true
  /** Set if the claim was deleted. A new claim can have the same name. */
  readonly isReleased?: true
}

/** A PersistentVolumeClaim that only its pods keep. When the last one is gone, Kubernetes releases its volume. */
export interface DeletedClaim {
  readonly namespace: string
  readonly name: string
  readonly volume: string
  /** Empty if the claim has no class. */
  readonly storageClass: string
}

/** Returns the volumes that the node must still detach. Ignores `staying`: the volumes of pods that are not evicted. */
export function attachmentsLeft(
  attachments: readonly AttachmentRecord[],
  nodeName: string,
  staying: ReadonlySet<string>,
): AttachmentRecord[] {
  return attachments.filter((one) => one.nodeName === nodeName && (one.volume === null || !staying.has(one.volume)))
}

export function sayAttachment({ name, volume }: AttachmentRecord): string {
  return `volume ${volume ?? 'without a name'} is still attached (VolumeAttachment ${name})`
}

/** If a claim also has a mode for one writer, a second node cannot mount it for writing. */
export function servesManyNodes(accessModes: readonly string[]): boolean {
  return accessModes.includes('ReadWriteMany') || accessModes.join() === 'ReadOnlyMany'
}
