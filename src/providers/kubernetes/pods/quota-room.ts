import { z } from 'zod'
import type { QuotaRoom } from '../../../core/forecast/successor-room.ts'
import { METADATA, understood } from '../client/objects.ts'
import { quantity } from '../nodes/node-record.ts'

const AMOUNTS = z.record(z.string(), z.union([z.string(), z.number()])).nullish()
const QUOTA = z.object({
  metadata: METADATA,
  spec: z.object({ scopes: z.array(z.string()).nullish(), scopeSelector: z.unknown().nullish() }).nullish(),
  status: z.object({ hard: AMOUNTS, used: AMOUNTS }).nullish(),
})

/** Returns null for a quota with scopes, because it counts only some pods of its namespace. */
export function readQuotaRoom(item: unknown): QuotaRoom | null {
  const { metadata, spec, status } = understood(item, QUOTA, 'read the resource quotas')
  if (spec?.scopes?.length || spec?.scopeSelector) return null
  const left = (...names: string[]): number =>
    Math.min(
      ...names.map((name) => (quantity(status?.hard?.[name]) ?? Infinity) - (quantity(status?.used?.[name]) ?? 0)),
    )
  // The limit of a pod is at least its request.
  const leftOf = (resource: string): number => left(resource, `requests.${resource}`, `limits.${resource}`)
  return {
    name: metadata.name,
    pods: left('pods', 'count/pods'),
    cpu: leftOf('cpu'),
    memoryMiB: leftOf('memory') / 2 ** 20,
  }
}
