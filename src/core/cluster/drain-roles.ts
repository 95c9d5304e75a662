import { parseSelector } from '../model/label-selector.ts'
import type { Machine } from '../model/machine.ts'
import { keyOf, type MachineKey } from '../model/machine-key.ts'
import type { PooledMachine } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import { DRAIN_POOL, isMove, type NodeDrain } from '../model/node-drain.ts'
import { selectsLabels } from '../model/pods.ts'

/** The pods leave the `sources`. The `targets` are the new nodes of a move. */
export interface DrainRoles {
  readonly sources: readonly NodeRecord[]
  readonly targets: readonly NodeRecord[]
}

/** `due` has the nodes that the job has selected at its start. A move must also see those that join the old pool. */
export function rolesIn(
  nodes: readonly NodeRecord[],
  drain: NodeDrain,
  due?: Readonly<Record<MachineKey, string>>,
): DrainRoles {
  const [isSelected, isNew] = [matches(drain.selector), matches(drain.to)]
  // A selector may match both pools.
  const isAsked = (node: NodeRecord): boolean => drain.names?.includes(node.name) ?? (isSelected(node) && !isNew(node))
  const isSource = (node: NodeRecord): boolean =>
    due === undefined ? isAsked(node) : keyOf(node.name) in due || (isMove(drain) && isAsked(node))
  return {
    sources: nodes.filter(isSource),
    targets: nodes.filter((node) => isNew(node) && !isSource(node)),
  }
}

export function matches(selector: string | undefined): (node: NodeRecord) => boolean {
  const parsed = selector === undefined ? null : parseSelector(selector)
  return ({ labels }) => parsed !== null && selectsLabels(parsed, labels)
}

export function membersInRoles({ sources, targets }: DrainRoles): PooledMachine[] {
  const memberOf = (node: NodeRecord, inDrain: 'source' | 'target'): PooledMachine => {
    return { pool: DRAIN_POOL, type: 'worker', machine: { ...machineOfNode(node), inDrain }, node }
  }
  return [...sources.map((node) => memberOf(node, 'source')), ...targets.map((node) => memberOf(node, 'target'))]
}

export function rolesOf(members: readonly PooledMachine[]): DrainRoles {
  const nodesOf = (role: Machine['inDrain']): NodeRecord[] =>
    members.flatMap(({ machine, node }) => (machine.inDrain === role && node) || [])
  return { sources: nodesOf('source'), targets: nodesOf('target') }
}

export function machineOfNode({ name, providerId, cpu, memoryMiB }: NodeRecord): Machine {
  const unknown = { offering: '', rootDiskGiB: null, rootDiskFixed: null, affinityGroups: [] }
  return { id: name, name, providerId, cpu, memoryMiB, power: 'running', operation: null, ...unknown }
}
