import { byCause } from '../findings/by-cause.ts'
import { type Finding, warning } from '../findings/finding.ts'
import type { ClusterNodes } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import type { Problem } from '../model/problem.ts'
import type { JobSpec } from '../model/spec.ts'
import { sayNames } from '../text/lists.ts'
import { type Addressed, matchHosts } from './match-hosts.ts'
import { nodesOfHosts } from './whole-hosts.ts'

/** The code of the finding at which `--strict` fails. */
export const UNKNOWN_GROUP = 'unknownGroup'

/** The list from which a provider takes its hosts. */
export interface Inventory {
  /** The name of its file, or `the spec`. */
  readonly name: string
  readonly hosts: readonly InventoryHost[]
}

export interface InventoryHost extends Addressed {
  /** Set if the host has no role. noderoll never connects to it. */
  readonly unknownGroups?: readonly string[] | undefined
  /** Set if a role comes from a common name such as `master`. `own` is noderoll's group for this role. */
  readonly guess?: { readonly group: string; readonly own: string } | undefined
}

interface InventoryFacts extends ClusterNodes {
  readonly nodes: readonly NodeRecord[]
  readonly inventory?: Inventory | undefined
}

/** Explains each of these Nodes, which are in no pool. */
export function whyWithoutHost(inventory: Inventory, nodes: readonly NodeRecord[]): (node: NodeRecord) => string {
  const matches = matchHosts(nodes, inventory.hosts)
  return ({ name }) => {
    const [host] = matches.get(name) ?? []
    if (host === undefined) return `no host in ${inventory.name}`
    return host.unknownGroups
      ? `only in the group ${sayNames(host.unknownGroups, 2)} of ${inventory.name}`
      : 'in no pool'
  }
}

export function inUnknownGroups(inventory: Inventory | undefined, nodes: readonly NodeRecord[]): NodeRecord[] {
  const matches = matchHosts(nodes, inventory?.hosts ?? [])
  return nodes.filter(({ name }) => matches.get(name)?.[0]?.unknownGroups !== undefined)
}

/** Names the Nodes whose hosts the user has listed, but which no rollout would reach. */
export function unknownGroupWarnings({ inventory, nodes, members }: InventoryFacts, { job }: JobSpec): Finding[] {
  if (inventory === undefined) return []
  const settled = new Set([...members.map(({ node }) => node?.name), ...(job?.skipNodes ?? [])])
  const left = nodes.filter(({ name, isExcluded }) => !settled.has(name) && !isExcluded)
  const matches = matchHosts(left, inventory.hosts)
  const found = left.flatMap(({ name, controlPlane, etcdRole }) => {
    const groups = matches.get(name)?.[0]?.unknownGroups
    if (groups === undefined) return []
    const own = controlPlane ? 'masters' : etcdRole ? 'etcd' : 'nodes'
    // noderoll's own group turns the usual names of its role off.
    const usual = [...new Set(inventory.hosts.flatMap(({ guess }) => (guess?.own === own ? guess.group : [])))]
    const also = usual.length === 0 ? '' : `, together with ${usual.join(', ')}`
    return {
      name,
      reason: `it does not know the group ${sayNames(groups, 2)} of ${inventory.name}`,
      remedy: `Add these hosts, or their group as a child, to the group ${own}${also}, or use --skip-node (skipNodes)`,
    }
  })
  return byCause(found).map(({ names, reason, remedy }) =>
    warning(UNKNOWN_GROUP, names, `noderoll leaves out ${names}, because ${reason}`, remedy),
  )
}

/** A group `master` can also hold a database. So only a Node proves that such a host belongs to the cluster. */
export function guessesWithoutNode(facts: InventoryFacts): Problem[] {
  const nodes = nodesOfHosts(facts)
  const outside = matchHosts(facts.outsiders, facts.inventory?.hosts ?? [])
  const unpooled = new Set([...outside.values()].flat())
  return (facts.inventory?.hosts ?? []).flatMap((host) => {
    const { name, guess } = host
    if (guess === undefined || nodes.has(name) || unpooled.has(host)) return []
    const { group, own } = guess
    return {
      where: `host ${name}`,
      what: `is in the group ${group}, but has no Node in the cluster`,
      fix: `if this group belongs to the cluster, make it a child of ${own}; otherwise add an empty group ${own}`,
    }
  })
}
