// Nodes and machines must match (CKS-00). But a dead one that the operator has given up must not block the others.

import { type Inventory, inUnknownGroups } from '../hosts/inventory.ts'
import type { Machine } from '../model/machine.ts'
import { keyOf } from '../model/machine-key.ts'
import type { NodeRecord } from '../model/node.ts'
import type { ClusterRecord } from '../model/record.ts'
import type { Job } from '../model/spec.ts'
import type { Membership } from './membership.ts'

/** Returns the ids of the machines that are skipped, or accepted as dead. They need no Node. */
export function givenUpMachines(
  machines: readonly Machine[],
  { deadMachines }: ClusterRecord,
  { skipNodes }: Job = {},
): string[] {
  return machines.flatMap(({ id, name }) => (skipNodes?.includes(name) || deadMachines?.includes(keyOf(id)) ? id : []))
}

/** A skipped Node needs no machine, nor does one in an unknown group. They are then in no pool. */
export function withoutGivenUpNodes(
  found: Membership,
  nodes: readonly NodeRecord[],
  job: Job = {},
  inventory?: Inventory,
): Membership {
  const refused = new Set(found.problems.flatMap(({ of }) => (of?.kind === 'node' ? of.name : [])))
  const unmatched = nodes.filter((node) => refused.has(node.name) && !found.members.some((one) => one.node === node))
  const unknown = inUnknownGroups(inventory, unmatched)
  // A working Node can belong to a listed host with another name, which would restart without a drain.
  const hasOnlyVms = found.members.length > 0 && found.members.every(({ machine }) => machine.host === undefined)
  const isSkipped = ({ name, isExcluded }: NodeRecord): boolean => isExcluded || job.skipNodes?.includes(name) === true
  const givenUp = unmatched.filter(
    (node) => unknown.includes(node) || (isSkipped(node) && (node.ready !== 'ready' || hasOnlyVms)),
  )
  return {
    ...found,
    outsiders: [...found.outsiders, ...givenUp],
    problems: found.problems.filter(({ of }) => !(of?.kind === 'node' && givenUp.some(({ name }) => name === of.name))),
  }
}
