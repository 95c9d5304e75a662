import { attachmentsLeft, sayAttachment } from '../../core/drain/volumes.ts'
import { type PodRecord, podName } from '../../core/model/pods.ts'
import type { Cluster } from '../../ports/cluster.ts'
import type { Deadline } from '../../ports/deadline.ts'
import { PortError, portErrorKind } from '../../ports/errors.ts'

/** Finds the attached volumes that a drain must wait for. Ignores volumes of pods that stay on the node. */
export function volumesLeft(cluster: Cluster, nodeName: string, onChange: () => void) {
  const kept = cluster.keepVolumeAttachments(onChange)
  const current = (signal: Deadline) =>
    explained('list and watch volumeattachments.storage.k8s.io', () => kept.current(signal))
  /** The PersistentVolume of each claim (`namespace/name`). A bound claim always keeps the same volume. */
  const volumes = new Map<string, string>()
  const volumesOf = async (pods: readonly PodRecord[], signal: Deadline): Promise<Set<string>> => {
    const claims = pods.flatMap(({ namespace, claims }) => claims.map((name) => podName({ namespace, name })))
    const read = async (full: string) => {
      const [namespace = '', name = ''] = full.split('/')
      const ask = () => cluster.volumeOfClaim(namespace, name, signal)
      const volume = await explained('get persistentvolumeclaims', ask)
      if (volume !== null) volumes.set(full, volume)
    }
    await Promise.all([...new Set(claims)].filter((full) => !volumes.has(full)).map(read))
    return new Set(claims.flatMap((full) => volumes.get(full) ?? []))
  }
  return {
    close: () => kept.close(),
    /** Call this before the first eviction, so that a missing permission stops the drain early. */
    mustBeReadable: current,
    /** Returns one sentence for each volume that is still attached, except volumes of the `staying` pods. */
    left: async (staying: readonly PodRecord[], signal: Deadline): Promise<string[]> => {
      const attachments = attachmentsLeft(await current(signal), nodeName, new Set())
      if (attachments.length === 0) return []
      return attachmentsLeft(attachments, nodeName, await volumesOf(staying, signal)).map(sayAttachment)
    },
  }
}

/** Runs `ask`. If Kubernetes refuses the request, throws an error that names the missing permission. */
async function explained<T>(permission: string, ask: () => Promise<T>): Promise<T> {
  try {
    return await ask()
  } catch (error) {
    const kind = portErrorKind(error)
    if (kind !== 'refused' && kind !== 'notFound') throw error
    throw new PortError(
      kind,
      `${(error as Error).message}; drain.volumes "detach" needs the permission to ${permission} ` +
        '(deploy/rbac.yaml). Grant this permission, or set drain.volumes to "ignore" (risk: a machine stops with attached volumes)',
      { cause: error, notAllowed: true },
    )
  }
}
