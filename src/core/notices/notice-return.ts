import type { NodeRecord } from '../model/node.js'
import type { Offer } from '../model/offer.js'
import { lostResources } from '../offer/losses.js'
import { whyUnfitForPods } from '../safety/fit-for-pods.js'
import { sayReadiness } from '../safety/health.js'
import { markedNotice } from './notice-mark.js'

/** False if the notice does not keep the node out of service, for example because an operator has uncordoned it. */
export function needsVerification(node: NodeRecord, id: string): boolean {
  return node.unschedulable && markedNotice(node, id) !== undefined
}

/** Returns what the Node object shows against a return to service. */
export function whyNotFitAgain(node: NodeRecord, startupTaints: readonly string[] | undefined): string[] {
  if (node.ready !== 'ready') return [`the node ${sayReadiness(node)}`]
  const before: Offer = node.noticeMark ?? { taints: [] }
  return [...whyUnfitForPods(node, null, before, startupTaints), ...lostResources(before, node).map(({ why }) => why)]
}
