import type { Machine } from '../model/machine.ts'
import type { NodeRecord } from '../model/node.ts'
import type { Offer } from '../model/offer.ts'
import { faultsOf } from '../offer/faults.ts'

/**
 * Returns why a Ready node cannot run all its pods (CKS-18). `before`: the state of the node before the change. Leaves
 * out lost resources, because `verify.mayLose` can allow them.
 */
export function whyUnfitForPods(
  node: NodeRecord,
  machine: Machine | null,
  before: Offer | undefined,
  startupTaints: readonly string[] = [],
): string[] {
  return faultsOf({ node, machine }, { before, startupTaints }, ['power', 'readiness', 'resource']).map(
    ({ why }) => why,
  )
}
