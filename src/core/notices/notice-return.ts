import type { NodeRecord } from '../model/node.js'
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
  const before = { taints: node.noticeMark?.taints ?? [], node, machine: node }
  return whyUnfitForPods(node, null, before, startupTaints)
}
