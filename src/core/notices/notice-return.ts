import type { NodeRecord } from '../model/node.ts'
import type { Offer } from '../model/offer.ts'
import type { PodRecord } from '../model/pods.ts'
import { faultsOf } from '../offer/faults.ts'
import { markedNotice } from './notice-mark.ts'

/** False if the notice does not keep the node out of service, for example because an operator has uncordoned it. */
export function needsVerification(node: NodeRecord, id: string): boolean {
  return node.unschedulable && markedNotice(node, id) !== undefined
}

/** Returns what the Node object, and the pods if they are given, show against a return to service. */
export function whyNotFitAgain(
  node: NodeRecord,
  startupTaints: readonly string[] | undefined,
  pods: readonly PodRecord[] = [],
): string[] {
  const before: Offer = node.noticeMark ?? { taints: [] }
  return faultsOf({ node, machine: null, pods }, { before, startupTaints }).map(({ why }) => why)
}
