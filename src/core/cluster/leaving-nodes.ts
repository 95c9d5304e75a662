import type { Machine } from '../model/machine.ts'
import type { NodeRecord } from '../model/node.ts'
import { sayNames } from '../text/lists.ts'
import { matchMachines } from './membership.ts'

/** Azure's cloud controller manager needs up to 10 minutes to notice a deletion, and the deletion up to 15. */
const OVERDUE_MINUTES = 30

interface Group {
  readonly providerIdPrefix?: string
}

/** Returns the Nodes whose machines are deleted. They stay until the cloud controller manager notices this (VMSS-13). */
export function leavingNodes(
  nodes: readonly NodeRecord[],
  machines: readonly Machine[],
  groups: readonly Group[],
): NodeRecord[] {
  const suspects = nodes.filter((node) => isDeletedByNoderoll(node) || mayBeScaledIn(node, groups))
  if (suspects.length === 0) return []
  const machinesOf = matchMachines(suspects, machines)
  return suspects.filter(({ name }) => machinesOf.get(name)?.length === 0)
}

/** True from right before the request that deletes the machine. */
export function isDeletedByNoderoll({ marks }: Pick<NodeRecord, 'marks'>): boolean {
  return marks.acting?.act === 'delete'
}

function mayBeScaledIn(node: NodeRecord, groups: readonly Group[]): boolean {
  // The provider's list can be incomplete, so a working node proves more. A lost etcd member still counts for the quorum.
  if ((node.ready === 'ready' && node.busyWith === null) || node.controlPlane || node.etcdRole) return false
  const id = node.providerId?.toLowerCase()
  return groups.some(({ providerIdPrefix }) => providerIdPrefix !== undefined && id?.startsWith(providerIdPrefix))
}

/** True if the cloud controller manager should have deleted this Node by now. */
export function isOverdue(node: NodeRecord, nowMs: number): boolean {
  return isDeletedByNoderoll(node) && nowMs - Date.parse(node.marks.acting?.at ?? '') > OVERDUE_MINUTES * 60_000
}

export function sayOverdue(nodes: readonly NodeRecord[]): string {
  const names = sayNames(nodes.map(({ name }) => name))
  return (
    `these Nodes still exist, although noderoll deleted their machines more than ${OVERDUE_MINUTES} minutes ago: ${names}. ` +
    'Check the cloud controller manager, or remove them with kubectl delete node'
  )
}
