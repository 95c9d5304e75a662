import { entryOf, type Harm, withHarm } from '../../core/findings/effects.ts'
import { type Finding, sayFindingTo } from '../../core/findings/finding.ts'
import type { Reader } from '../../core/findings/reader.ts'
import { bySummary, joinedSummary } from '../../core/findings/summaries.ts'
import { sayNames } from '../../core/text/lists.ts'
import { cappedByKind, type KindedLine } from './capped.ts'

const SOME_NAMES = 5

export function harmsOf(findings: readonly Finding[], paragraph: Harm): Finding[] {
  // The line on the outage of such a workload would promise its end.
  const lost = findings.flatMap(({ code, fails, subject }) => (code === 'podNotRecreated' && fails ? subject : []))
  const hasOwnLine = ({ level, fails, subject }: Finding): boolean =>
    level === 'refusal' || fails === 'workload' || (paragraph !== 'data' && lost.includes(subject))
  return withHarm(findings, paragraph).filter((one) => !hasOwnLine(one))
}

export function isHarm(finding: Finding): boolean {
  return entryOf(finding) !== undefined
}

/** Says each reason once, with a count and names. With `isVerbose`, each finding has its own line. */
export function findingLines(findings: readonly Finding[], reader: Reader, isVerbose: boolean): string[] {
  const whole = (one: Finding): KindedLine => ({ ...one, text: sayFindingTo(reader, one), kind: one.code })
  const lines = bySummary(findings).flatMap((alike): KindedLine[] => {
    const [first] = alike
    const isJoined = !isVerbose && first.summary !== undefined && (alike.length > 1 || isHarm(first))
    if (!isJoined) return alike.map(whole)
    const text = sayFindingTo(reader, { ...first, reason: joinedReason(first, alike) })
    return [{ text, kind: text }]
  })
  return cappedByKind(lines, isVerbose)
}

function joinedReason(first: Finding, alike: readonly Finding[]): string {
  const { reason, names, count } = joinedSummary(alike)
  const said = sayNames(names, entryOf(first)?.names ?? SOME_NAMES, count)
  const isCut = said !== names.join(', ')
  return `${reason} (${count}): ${said}${isCut ? ' (--verbose)' : ''}`
}
