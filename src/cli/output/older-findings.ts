import type { PlanReport } from '../../api/activities.js'
import { ONLY_STORED } from '../../core/choice/plan.js'
import { type Finding, type FindingLevel, sayFinding } from '../../core/findings/finding.js'
import { listsOf } from '../../core/findings/lists.js'
import { scheduleNotes } from '../../core/steering/schedule.js'

/** Workers up to version 0.4.0 send only lists of sentences. They overlap, and only an equal text shows where. */
export function findingsOf(plan: PlanReport): readonly Finding[] {
  if (plan.findings !== undefined && isComplete(plan.findings, plan)) return plan.findings
  const { warnings, notes, importantNotes = [], predictedFailures = [], schedule } = plan
  const failures = new Map(predictedFailures.map(({ why, kind }) => [why, kind]))
  const known = [ONLY_STORED, ...(schedule ? scheduleNotes(schedule) : [])]
  const repeated = new Set([...importantNotes, ...known.map(sayFinding)])
  const as = (level: FindingLevel, sentences: readonly string[] = []): Finding[] =>
    sentences.map((reason) => ({
      level,
      code: 'unknown',
      subject: 'cluster',
      reason,
      remedy: null,
      fails: failures.get(reason),
    }))
  const others = notes.filter((one) => !repeated.has(one))
  return [
    ...as('warning', warnings),
    ...as('impact', plan.impact),
    ...as('attention', importantNotes),
    ...as('note', others),
  ]
}

/** The workflow of an older worker adds the sentences of the steering to a newer plan, but not their findings. */
function isComplete(findings: readonly Finding[], { warnings, notes }: PlanReport): boolean {
  const listed = listsOf(findings)
  return listed.warnings.length >= warnings.length && listed.notes.length >= notes.length
}
