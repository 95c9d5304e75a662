import type { Machine } from '../model/machine.ts'
import type { ClusterNodes, PooledMachine } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'

/** Returns the Node of each host, by the name of the host. Only one role of a host has the Node itself. */
export function nodesOfHosts({ members }: ClusterNodes<PooledMachine>): Map<string, NodeRecord> {
  return new Map(members.flatMap(({ machine, node }) => (machine.host && node ? [[machine.name, node] as const] : [])))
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
  return { members, outsiders: cluster.outsiders, leads }
}
