// A large cluster has many findings with the same reason. A cut shortens their names, and keeps the reason and its count.

import { groupBy } from '../model/group-by.ts'
import { bounded, MOST_NAMES, sayNames } from '../text/lists.ts'
import type { Finding, Summary } from './finding.ts'

const MOST_OF_A_REASON = 20

export function withSummary(finding: Finding, reason: string, names: readonly string[] = [finding.subject]): Finding {
  return { ...finding, summary: { reason, names: bounded(names), count: names.length } }
}

/** A finding without a summary is a group of its own. */
export function bySummary(findings: readonly Finding[]): [Finding, ...Finding[]][] {
  const keyOf = ({ level, code, summary, remedy }: Finding): unknown =>
    summary ? JSON.stringify([level, code, summary.reason, remedy]) : Symbol()
  return [...groupBy(findings, keyOf).values()]
}

export function joinedSummary(alike: readonly Finding[]): Summary {
  return {
    reason: alike[0]?.summary?.reason ?? '',
    names: alike.flatMap(({ summary }) => summary?.names ?? []),
    count: alike.reduce((sum, { summary }) => sum + (summary?.count ?? 0), 0),
  }
}

/** Keeps the first findings of each reason, and one that stands for its others. */
export function firstOfEachReason(findings: readonly Finding[]): Finding[] {
  return bySummary(findings).flatMap((alike): Finding[] => {
    const isCut = alike.length === MOST_OF_A_REASON + 1 && alike.at(-1)?.summary?.names.length === 0
    if (alike.length <= MOST_OF_A_REASON || isCut) return alike
    const rest = joinedSummary(alike.slice(MOST_OF_A_REASON))
    const reason = `${rest.reason} (${rest.count} more): ${sayNames(rest.names, MOST_NAMES, rest.count)}`
    return [
      ...alike.slice(0, MOST_OF_A_REASON),
      { ...alike[0], subject: 'cluster', reason, summary: { ...rest, names: [] } },
    ]
  })
}
