import { groupPairs } from '../model/group-by.ts'
import type { NodeRecord } from '../model/node.ts'

/** A machine, or an entry of an inventory. */
export interface Addressed {
  readonly name: string
  readonly host?: { readonly address: string }
}

/** Returns the texts by which a Node and a host can match. */
type Rule = readonly [(node: NodeRecord) => readonly string[], (host: Addressed) => readonly string[]]

const fullName = ({ name }: { readonly name: string }): string[] => [name]
const shortName = ({ name }: { readonly name: string }): string[] => (/^[\d.]+$/.test(name) ? [] : name.split('.', 1))

/** The most reliable rule comes first. Two long names with different domains never match. */
const RULES: readonly Rule[] = [
  [fullName, fullName],
  [({ name, addresses = [] }) => [name, ...addresses], ({ name, host }) => [name, host?.address ?? name]],
  [fullName, shortName],
  [shortName, fullName],
]

/** Finds the machines of each Node among the hosts of an inventory. A match counts only if it is unique on both sides. */
export function matchHosts<M extends Addressed>(
  nodes: readonly NodeRecord[],
  machines: readonly M[],
): Map<string, M[]> {
  const matches = new Map<string, M[]>()
  let free = machines.filter(({ host }) => host !== undefined)
  for (const [ofNode, ofHost] of RULES) {
    if (free.length === 0) break
    const hostsAt = indexed(free, ofHost)
    const candidates = nodes
      .filter(({ name }) => !matches.has(name))
      .map((node) => ({
        node,
        hosts: [...new Set(ofNode(node).flatMap((key) => hostsAt.get(key.toLowerCase()) ?? []))],
      }))
    for (const [only, ...rivals] of indexed(candidates, ({ hosts }) => hosts.flatMap(fullName)).values()) {
      // A host with several roles has one machine for each role.
      if (only !== undefined && rivals.length === 0 && new Set(only.hosts.flatMap(fullName)).size === 1)
        matches.set(only.node.name, only.hosts)
    }
    const taken = new Set([...matches.values()].flat())
    free = free.filter((machine) => !taken.has(machine))
  }
  return matches
}

function indexed<T>(items: readonly T[], keysOf: (item: T) => readonly string[]): Map<string, T[]> {
  const distinct = (item: T): string[] => [...new Set(keysOf(item).map((one) => one.toLowerCase()))]
  return groupPairs(items.flatMap((item) => distinct(item).map((key) => [key, item] as const)))
}
