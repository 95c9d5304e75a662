import { bounded, MOST_NAMES } from '../text/lists.js'
import { type Finding, type FindingLevel, sayFinding } from './finding.js'
import type { PredictedFailure } from './predicted-failure.js'

/** The findings of a plan, and the same as lists of sentences, which programs for earlier releases read. */
export interface FindingLists {
  readonly findings: readonly Finding[]
  readonly refusals: readonly string[]
  readonly warnings: readonly string[]
  readonly impact: readonly string[]
  readonly notes: readonly string[]
  readonly importantNotes: readonly string[]
  readonly predictedFailures: readonly PredictedFailure[]
}

const FAILURE_ORDER: readonly PredictedFailure['kind'][] = ['preflight', 'budget', 'drain', 'placement', 'gate']

export function listsOf(all: readonly Finding[]): FindingLists {
  const findings = firstOfEachLevel(all)
  const said = (level: FindingLevel): string[] => findings.filter((one) => one.level === level).map(sayFinding)
  const failures = FAILURE_ORDER.flatMap((kind) =>
    all.filter(({ fails }) => fails === kind).map((one) => ({ kind, why: sayFinding(one) })),
  )
  return {
    findings,
    refusals: said('refusal'),
    warnings: said('warning'),
    impact: said('impact'),
    notes: bounded([...said('note'), ...said('attention')]),
    importantNotes: said('attention'),
    predictedFailures: bounded(failures),
  }
}

/** For a request that changes no node. */
export function withoutPredictions(findings: readonly Finding[]): Finding[] {
  return findings.filter(({ level }) => level !== 'failure').map(({ fails: _, ...finding }) => finding)
}

/** Keeps a plan small, with at least one finding of each code. Each check of the impact has its own limit. */
function firstOfEachLevel(findings: readonly Finding[]): Finding[] {
  const counts = new Map<FindingLevel, number>()
  const codes = new Set<string>()
  return findings.filter(({ level, code }) => {
    const isNew = !codes.has(code)
    codes.add(code)
    const count = (counts.get(level) ?? 0) + 1
    counts.set(level, count)
    return isNew || count <= MOST_NAMES || level === 'impact'
  })
}
