import { MOST_NAMES } from '../text/lists.ts'
import { type Finding, type FindingLevel, sayFinding } from './finding.ts'
import type { PredictedFailure } from './predicted-failure.ts'
import { firstOfEachReason } from './summaries.ts'

/** The findings of a plan, and some of them as sentences. */
export interface FindingLists {
  readonly findings: readonly Finding[]
  readonly refusals: readonly string[]
  /** What the drains will do to workloads. */
  readonly impact: readonly string[]
  /** Why the rollout would fail if it started now. */
  readonly predictedFailures: readonly PredictedFailure[]
}

const FAILURE_ORDER: readonly PredictedFailure['kind'][] = [
  'preflight',
  'budget',
  'drain',
  'placement',
  'gate',
  'workload',
]

export function listsOf(all: readonly Finding[]): FindingLists {
  const findings = firstOfEachLevel(firstOfEachReason(all))
  const failures = FAILURE_ORDER.flatMap((kind) =>
    findings.filter(({ fails }) => fails === kind).map((one) => ({ kind, why: sayFinding(one) })),
  )
  return {
    findings,
    refusals: sentencesOf({ findings }, 'refusal'),
    impact: sentencesOf({ findings }, 'impact'),
    predictedFailures: failures,
  }
}

export function sentencesOf({ findings }: Pick<FindingLists, 'findings'>, level: FindingLevel): string[] {
  return findings.filter((one) => one.level === level).map(sayFinding)
}

/** For a request that changes no node. */
export function withoutPredictions(findings: readonly Finding[]): Finding[] {
  return findings.filter(({ level }) => level !== 'failure').map(({ fails: _, ...finding }) => finding)
}

/** Keeps a plan small. The first finding of each kind stays, and counts those that do not. */
function firstOfEachLevel(findings: readonly Finding[]): Finding[] {
  const counts = new Map<FindingLevel, number>()
  const firstOfKind = new Map<string, Finding>()
  const omitted = new Map<Finding, number>()
  const kept = findings.filter((one) => {
    const { level, code, fails, summary } = one
    const hasOwnLimit = summary !== undefined || level === 'impact'
    if (hasOwnLimit) return true
    const kind = `${level} ${code} ${fails}`
    const list = fails === undefined ? level : 'failure'
    const [first, count] = [firstOfKind.get(kind) ?? one, (counts.get(list) ?? 0) + 1]
    firstOfKind.set(kind, first)
    counts.set(list, count)
    if (first === one || count <= MOST_NAMES) return true
    omitted.set(first, (omitted.get(first) ?? 0) + 1)
    return false
  })
  return kept.map((one) => {
    const count = omitted.get(one)
    return count === undefined ? one : { ...one, omitted: count }
  })
}
