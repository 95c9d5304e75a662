import { matchMachines } from '../cluster/membership.ts'
import { type Baseline, NO_BASELINE } from '../model/batch.ts'
import { isBeingDeleted, type Machine } from '../model/machine.ts'
import type { NodeRecord } from '../model/node.ts'
import type { Offer } from '../model/offer.ts'
import { addedMachines, type ClusterRecord } from '../model/record.ts'
import { awaitsTestPod } from './untested-mark.ts'

/** The place of an old node in the queue for the new nodes of its group. */
export interface SpareTurn {
  /** Ids of the machines that cannot be its replacement. */
  readonly taken: readonly string[]
  /** How many old nodes get theirs first. */
  readonly ahead: number
}

/** Returns the names of the machines that noderoll has added, and that have no Ready node. */
export function joiningMachines(
  groups: ClusterRecord['groups'],
  machines: readonly Machine[],
  nodes: readonly NodeRecord[],
): string[] {
  const added = addedMachines(groups, machines)
  const ready = nodes.filter((node) => node.ready === 'ready')
  const joined = new Set([...matchMachines(ready, machines).values()].flat())
  return machines.filter((machine) => added.has(machine.id) && !joined.has(machine)).map(({ name }) => name)
}

/** A new node has no state from before the change. The offer of the old nodes takes that place. */
export function baselineOfNewNode(uid: string, offer: Offer): Baseline {
  const { node: _, machine: __, ...before } = offer
  return { ...NO_BASELINE, uid, before }
}

/** Returns why a new node cannot take over pods, although it may be healthy. */
export function whyNoNewPods(machine: Machine | null, node: NodeRecord | null): string[] {
  if (machine !== null && isBeingDeleted(machine)) return ['the provider is deleting its machine']
  return node?.unschedulable && !awaitsTestPod(node)
    ? ['the new node is cordoned; find out which client cordons new nodes']
    : []
}
