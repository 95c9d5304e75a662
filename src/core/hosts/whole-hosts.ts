import type { Machine, StrategyName } from '../model/machine.js'
import type { ClusterNodes, PooledMachine } from '../model/member.js'
import type { NodeRecord } from '../model/node.js'
import { matchHosts } from './match-hosts.js'

const FOR_WHOLE_HOSTS: readonly StrategyName[] = ['reboot']

/** True if the strategy stops all roles of a host at once. Its goal must then use `asWholeHosts`. */
export function stopsWholeHost({ strategy }: { readonly strategy?: StrategyName }): boolean {
  return strategy !== undefined && FOR_WHOLE_HOSTS.includes(strategy)
}

/** Returns the Node of each host, by the name of the host. Only the role `worker` of a host has a Node itself. */
export function nodesOfHosts({ members, outsiders }: ClusterNodes<PooledMachine>): Map<string, NodeRecord> {
  const hosts = members.filter(({ machine }) => machine.host !== undefined)
  const found = new Map(hosts.flatMap(({ machine, node }) => (node === null ? [] : [[machine.name, node] as const])))
  const others = hosts.map(({ machine }) => machine).filter(({ name }) => !found.has(name))
  const matches = matchHosts(outsiders, others)
  for (const node of outsiders) for (const { name } of matches.get(node.name) ?? []) found.set(name, node)
  return found
}

export interface WholeHosts extends ClusterNodes<PooledMachine> {
  /** False for a role that only counts for the quorum. */
  leads(machine: Machine): boolean
}

/**
 * For a change that stops all roles of a host. One role leads: the one with the strictest checks. It gets the Node of
 * the host, so that noderoll drains it. The role `etcd` stays a member in any case, because it counts for the quorum.
 */
export function asWholeHosts(cluster: ClusterNodes<PooledMachine>): WholeHosts {
  const nodes = nodesOfHosts(cluster)
  const leaders = new Map<string, string>()
  for (const role of ['worker', 'etcd', 'control'])
    for (const { machine } of cluster.members) if (machine.host?.role === role) leaders.set(machine.name, machine.id)
  const leads = ({ name, id }: Machine): boolean => (leaders.get(name) ?? id) === id
  const members = cluster.members.flatMap((member): PooledMachine[] => {
    if (leads(member.machine)) return [{ ...member, node: member.node ?? nodes.get(member.machine.name) ?? null }]
    return member.type === 'etcd' ? [member] : []
  })
  const taken = new Set(nodes.values())
  return { members, outsiders: cluster.outsiders.filter((node) => !taken.has(node)), leads }
}
