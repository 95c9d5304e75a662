import { counted, sayNames } from '../text/lists.ts'
import type { AccountReason, NodeAccount } from './account.ts'

const WORDS = { changed: 'changed', current: 'current', outOfDate: 'out of date', notChecked: 'not included' } as const

/** Returns, for example, `9 nodes: 5 changed, 1 current, 3 not included`. */
export function sayAccount(account: NodeAccount): string {
  const groups = (Object.keys(WORDS) as (keyof typeof WORDS)[]).filter((group) => account[group] > 0)
  const parts = groups.map((group) => `${account[group]} ${WORDS[group]}`)
  return `${counted(account.total, 'node')}${parts.length === 0 ? '' : `: ${parts.join(', ')}`}`
}

export function sayGroup(group: keyof typeof WORDS): string {
  return WORDS[group]
}

/** Returns, for example, `not included: c-1, c-2, c-3 (no host in hosts.ini)`. */
export function sayAccountReason({ group, names, count, why }: AccountReason): string {
  return `${WORDS[group]}: ${sayNames(names, undefined, count)} (${why})`
}
