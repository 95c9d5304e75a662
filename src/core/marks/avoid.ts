import type { NodeRecord } from '../model/node.ts'
import { sayNames } from '../text/lists.ts'

/** It only steers the scheduler. A pod that fits nowhere else still gets the node, so a leftover blocks nothing. */
export const AVOID_TAINT = { key: 'noderoll.io/avoid', effect: 'PreferNoSchedule' } as const

export function isAvoidTaint({ key, effect }: { readonly key: string; readonly effect?: unknown }): boolean {
  return key === AVOID_TAINT.key && effect === AVOID_TAINT.effect
}

export function avoidedAmong(nodes: readonly NodeRecord[]): string[] {
  return nodes.flatMap(({ name, isAvoided }) => (isAvoided ? name : []))
}

export function sayAvoided(nodes: readonly string[]): string {
  return `New pods avoid ${sayNames(nodes)} until you have dealt with the failure (taint ${AVOID_TAINT.key})`
}
