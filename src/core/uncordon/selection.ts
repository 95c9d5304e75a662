import { rolesIn } from '../cluster/drain-roles.ts'
import { beforeOf } from '../marks/before-drain.ts'
import type { NodeRecord } from '../model/node.ts'
import type { DrainAccount, NodeDrain } from '../model/node-drain.ts'

/** A maintenance can cost a node its labels, or its Node. So a selector also means what it has meant in the `last` drain. */
export function returningNames(
  asked: NodeDrain,
  nodes: readonly NodeRecord[],
  last: DrainAccount | null,
): readonly string[] {
  if (asked.names) return asked.names
  const selected = rolesIn(nodes, asked).sources.map(({ name }) => name)
  if (last === null || last.selector !== asked.selector) return selected
  const isOwed = (name: string): boolean => {
    const node = nodes.find((one) => one.name === name)
    // New nodes with other names may have taken its place.
    return node ? beforeOf(node) !== undefined : selected.length < last.nodes.count
  }
  return [...selected, ...last.nodes.names.filter((name) => !selected.includes(name) && isOwed(name))]
}
