import { sayNames } from '../text/lists.ts'
import type { Cause } from './finding.ts'

/** Joins the names that have the same cause. */
export function byCause<C extends Cause & { readonly name: string }>(
  found: readonly C[],
): (C & { readonly names: string })[] {
  const joined = new Map<string, C & { readonly names: Set<string> }>()
  for (const one of found) {
    const key = JSON.stringify([one.reason, one.remedy])
    joined.set(key, { ...one, names: (joined.get(key)?.names ?? new Set<string>()).add(one.name) })
  }
  return [...joined.values()].map((one) => ({ ...one, names: sayNames([...one.names]) }))
}
