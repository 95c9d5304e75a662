import { sayNames } from '../progress.js'
import type { Cause } from './finding.js'

/** Joins the names that have the same cause. */
export function byCause(found: readonly (Cause & { readonly name: string })[]): (Cause & { readonly names: string })[] {
  const joined = new Map<string, Cause & { readonly names: Set<string> }>()
  for (const { name, reason, remedy } of found) {
    const key = JSON.stringify([reason, remedy])
    joined.set(key, { reason, remedy, names: (joined.get(key)?.names ?? new Set<string>()).add(name) })
  }
  return [...joined.values()].map((one) => ({ ...one, names: sayNames([...one.names]) }))
}
