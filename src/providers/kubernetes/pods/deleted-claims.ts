import { z } from 'zod'
import type { DeletedClaim } from '../../../core/drain/volumes.ts'
import { podName } from '../../../core/model/pods.ts'
import { PortError } from '../../../ports/errors.ts'
import { inParallel } from '../../../ports/in-parallel.ts'
import type { KubernetesApi } from '../client/api.ts'
import { objectPath } from '../client/call.ts'
import { find, list, METADATA, understood } from '../client/objects.ts'

const TEXT = z.string().nullish()
const CLAIM = z.object({
  metadata: METADATA.extend({
    deletionTimestamp: TEXT,
    ownerReferences: z.array(z.object({ kind: z.string() })).nullish(),
  }),
  spec: z.object({ volumeName: TEXT, storageClassName: TEXT }).nullish(),
})

/** For more claims, one list is faster. */
const MOST_SINGLE_READS = 100
const READS_AT_ONCE = 10

/** Needs only the right to get claims, because no role of noderoll may list them. */
export async function deletedClaims(
  api: KubernetesApi,
  wanted: readonly Pick<DeletedClaim, 'namespace' | 'name'>[],
  signal: AbortSignal,
): Promise<DeletedClaim[]> {
  const byName = new Map(wanted.map((one) => [podName(one), one]))
  if (byName.size > MOST_SINGLE_READS)
    try {
      const call = { doing: 'list the PersistentVolumeClaims', path: '/api/v1/persistentvolumeclaims' }
      const { items } = await list(api, call, (item) => ifDeleted(understood(item, CLAIM, call.doing)), signal)
      return items.flat().filter((one) => byName.has(podName(one)))
    } catch (error) {
      if (!(error instanceof PortError) || !error.notAllowed) throw error
    }
  const found = await inParallel([...byName], READS_AT_ONCE, async ([full, { namespace, name }]) => {
    const path = objectPath('/api/v1', 'persistentvolumeclaims', namespace, name)
    const claim = await find(api, { doing: `read PersistentVolumeClaim ${full}`, path }, CLAIM, signal)
    return claim === null ? [] : ifDeleted(claim)
  })
  return found.flat()
}

function ifDeleted({ metadata, spec }: z.infer<typeof CLAIM>): DeletedClaim[] {
  // The claim of a generic ephemeral volume ends with its pod in any case.
  const isEphemeral = metadata.ownerReferences?.some(({ kind }) => kind === 'Pod')
  if (!metadata.deletionTimestamp || !spec?.volumeName || isEphemeral) return []
  const [namespace, storageClass] = [metadata.namespace ?? 'default', spec.storageClassName ?? '']
  return [{ namespace, name: metadata.name, volume: spec.volumeName, storageClass }]
}
