// Nodes with the same reason share a line.

import type { Skip } from '../model/batch.ts'
import type { NodeProgress } from '../model/progress.ts'
import { sayNames } from '../text/lists.ts'

type Reason = Pick<Skip, 'name' | 'why'>

/** Stands in a table for a reason that has its own line above the table. */
const SEE_ABOVE = '(see above)'

export function namesByReason(reasons: readonly Reason[]): [why: string, names: string[]][] {
  const names = new Map<string, Set<string>>()
  for (const { name, why } of reasons) names.set(why, (names.get(why) ?? new Set<string>()).add(name))
  return [...names].map(([why, same]) => [why, [...same]])
}

export function saySkips(skips: readonly Reason[], mostNames = Number.POSITIVE_INFINITY): string[] {
  return namesByReason(skips).map(([why, names]) => `skipped ${sayNames(names, mostNames)}: ${why}`)
}

export function sayCordoned(nodes: readonly Reason[]): string[] {
  return namesByReason(nodes).map(
    ([why, names]) => `${names.join(', ')} ${names.length === 1 ? 'stays' : 'stay'} cordoned: ${why}`,
  )
}

/** Returns, for example, `w-1, w-2 wait for: the host is rebooting`. */
export function sayNodeWaits(waits: readonly Reason[]): string[] {
  return namesByReason(waits).map(
    ([why, names]) => `${sayNames(names)} ${names.length === 1 ? 'waits' : 'wait'} for: ${why}`,
  )
}

/** Takes the reasons that several nodes have out of their rows, and returns one line for each. */
export function withSharedWaits(nodes: readonly NodeProgress[]): {
  readonly lines: string[]
  readonly rows: NodeProgress[]
} {
  const waits = nodes.flatMap(({ node, waitsFor }) => waitsFor.map((why) => ({ name: node, why })))
  const shared = new Set(namesByReason(waits).flatMap(([why, names]) => (names.length > 1 ? why : [])))
  const rows = nodes.map((node) => {
    const own = node.waitsFor.filter((why) => !shared.has(why))
    return own.length === node.waitsFor.length ? node : { ...node, waitsFor: [...own, SEE_ABOVE] }
  })
  return { lines: sayNodeWaits(waits.filter(({ why }) => shared.has(why))), rows }
}
