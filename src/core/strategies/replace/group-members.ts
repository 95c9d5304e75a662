import { matchMachines, type PoolSelection } from '../../cluster/membership.ts'
import type { GoalFacts } from '../../goals/goal.ts'
import { needOf } from '../../goals/need.ts'
import { knownBehind } from '../../groups/bootstrap.ts'
import type { Machine } from '../../model/machine.ts'
import { type Member, nameOf } from '../../model/member.ts'
import type { NodeRecord } from '../../model/node.ts'
import { NO_SETTINGS } from '../../model/pool.ts'

interface MachinesAndNodes {
  readonly machines: readonly Machine[]
  readonly nodes: readonly NodeRecord[]
}

/**
 * Returns all machines of a group, also those in no pool. A Node with the name of a machine counts as its Node, even
 * without the right providerID. So use the result only to keep or describe machines, never to choose a node to drain.
 */
export function groupMembers(
  groupId: string,
  { machines, nodes, record }: MachinesAndNodes & Pick<GoalFacts, 'record'>,
): Member[] {
  const matches = matchMachines(nodes, machines)
  const byMachine = new Map(nodes.map((node) => [matches.get(node.name)?.[0]?.id, node]))
  const nodeOf = ({ id, name }: Machine) => byMachine.get(id) ?? nodes.find((node) => node.name.split('.')[0] === name)
  return machines
    .filter(({ group }) => group?.id === groupId)
    .map((machine) => ({
      pool: '',
      type: 'worker',
      machine,
      node: nodeOf(machine) ?? null,
      need: needOf(machine, NO_SETTINGS, knownBehind(machine, record.value.bootstrap)),
    }))
}

/** True if a worker Node without a providerID may run on this machine, under another name. */
export function mayHaveUnknownNode(machine: Machine, { machines, nodes }: MachinesAndNodes): boolean {
  const isUnknown = ({ name, providerId, controlPlane }: NodeRecord) =>
    providerId === null && !controlPlane && !machines.some((one) => one.name === name)
  return machine.power !== 'stopped' && nodes.some(isUnknown)
}

/** Returns why a result of `groupMembers` is not a Ready node of the pool, or null if it is one. */
export function whyNotJoined(member: Member, pool: PoolSelection | undefined): string | null {
  const { machine, node } = member
  const name = nameOf(member)
  if (node === null) return `${name} has not joined the cluster${machine.failure ? ` (${machine.failure.why})` : ''}`
  if (machine.providerId !== null && node.providerId?.toLowerCase() !== machine.providerId.toLowerCase())
    return `node ${name} lacks the providerID of its machine; start its kubelet with --cloud-provider=external, and check the cloud controller manager`
  const labels = pool?.select.kind === 'labels' ? Object.entries(pool.select.labels) : []
  const missing = labels.filter(([key, value]) => node.labels[key] !== value).map((label) => label.join('='))
  if (missing.length > 0)
    return `node ${name} lacks the label ${missing.join(', ')} of pool ${pool?.name}; add it to --node-labels of the kubelet, or change select.labels`
  return node.ready === 'ready' ? null : `${name} is not Ready`
}
