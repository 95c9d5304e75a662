import type { NodeRecord } from '../model/node.js'
import type { Offer } from '../model/offer.js'
import type { PodRecord } from '../model/pods.js'
import { faultsOf } from '../offer/faults.js'
import { markedNotice } from './notice-mark.js'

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
