import type { PodRecord } from '../../../core/model/pods.ts'
import { asForeign } from '../../../core/text/commands-in-text.ts'

type Owner = NonNullable<PodRecord['controller']>

/** The API server accepts any text in an owner reference. */
export function ownerRecord(
  owner: Omit<Owner, 'apiVersion'> & { readonly apiVersion?: string | null | undefined },
): Owner {
  return { apiVersion: asForeign(owner.apiVersion ?? ''), kind: asForeign(owner.kind), name: asForeign(owner.name) }
}
