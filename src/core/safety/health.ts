import { expectedVoters, whyNoQuorum } from '../cluster/quorum.ts'
import type { EtcdView } from '../model/etcd.ts'
import { type Machine, sayPower } from '../model/machine.ts'
import { isMarked } from '../model/marks.ts'
import { type ClusterNodes, type Member, nameOf } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import type { Capacity } from '../model/record.ts'
import { faultsOf, sayReadiness } from '../offer/faults.ts'
import { rulesOf } from '../strategies/rules.ts'
import { isStaying } from '../workloads/changed-nodes.ts'

/** Returns why the cluster is not healthy (CKS-21). Nodes that another client cordoned still count as healthy. */
export function whyUnhealthy(nodes: ClusterNodes, etcd: EtcdView | null): string[] {
  const why = [
    ...nodes.members.flatMap((member) => [whyNotReady(member) ?? whyFaulty(member), whyMarked(member.node)]),
    ...nodes.outsiders.map(whyMarked),
    etcd === null ? null : whyNoQuorum(expectedVoters(nodes), etcd),
  ]
  return why.filter((one) => one !== null)
}

export function whyNotReady(member: Member): string | null {
  const { machine, node, type, need } = member
  if (machine.power !== 'running') return sayPower(`the machine of ${nameOf(member)}`, machine)
  if (node === null) return rulesOf(need).hasNode(type) ? `machine ${machine.name} has no Node` : null
  return node.ready === 'ready' ? null : `node ${node.name} ${sayReadiness(node)}`
}

/** A taint of an administrator is no reason for an alert. */
function whyFaulty({ node, machine }: Member): string | null {
  if (node === null) return null
  const [fault] = faultsOf({ node, machine }, { before: { taints: [] } }, ['taint'])
  return fault === undefined ? null : `node ${node.name}: ${fault.why}`
}

function whyMarked(node: NodeRecord | null): string | null {
  return node !== null && isMarked(node.marks) ? `node ${node.name} still has noderoll annotations` : null
}

/** Returns the total size of the machines. Null if any size is unknown, because the total would be too low (CKS-21). */
export function capacityOf(machines: readonly Machine[]): Capacity | null {
  let [cpu, memoryMiB] = [0, 0]
  for (const machine of machines) {
    if (machine.cpu === null || machine.memoryMiB === null) return null
    cpu += machine.cpu
    memoryMiB += machine.memoryMiB
  }
  return { machines: machines.length, cpu, memoryMiB }
}

export function brokenNodes(members: readonly Member[]): string[] {
  return members.filter(isStaying).flatMap((member) => whyNotReady(member) ?? [])
}
