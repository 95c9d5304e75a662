import type { Problem } from '../model/problem.ts'
import { isCapitalized } from '../text/sentences.ts'
import type { PredictedFailure } from './predicted-failure.ts'
import type { Reader } from './reader.ts'
import { type Remedy, safestFirst, sayRemedies, sayRemediesTo } from './remedy.ts'

/**
 * - `refusal`: the rollout does not begin.
 * - `failure`: the rollout would begin, and then fail.
 * - `warning`: a risk, or work that the rollout leaves out.
 * - `impact`: what a drain does to a workload.
 * - `attention`: a note that a user must see.
 * - `note`: a detail.
 */
export type FindingLevel = 'refusal' | 'failure' | 'warning' | 'impact' | 'attention' | 'note'

export interface Cause {
  readonly reason: string
  /** A sentence, or a clause in lower case that continues the reason. Null if noderoll has no advice of its own. */
  readonly remedy: string | null
}

/** One result of a check of the plan. Its texts can change between releases; its code does not. */
export interface Finding extends Cause {
  readonly level: FindingLevel
  readonly code: string
  /** What it is about: a field of the spec, `cluster`, or names, for example of a pool, a pod or some nodes. */
  readonly subject: string
  /** For a code with several causes. */
  readonly cause?: string
  /** Set if the rollout would fail at this. A warning or an impact can have it, too. */
  readonly fails?: PredictedFailure['kind'] | undefined
  /** `remedy` as data, the safest first. Missing if the advice is only text. */
  readonly remedies?: readonly Remedy[]
  /** Set if a refusal can pass by itself: when a task has ended, or when a host has booted. */
  readonly passesAfter?: 'task' | 'boot' | undefined
  /** Findings with the same reason here, and the same remedy, can share one line. */
  readonly summary?: Summary
  /** How many further findings with this code the plan leaves out. */
  readonly omitted?: number
}

export interface Summary {
  /** It names no pod, workload or node. */
  readonly reason: string
  /** Can be fewer than `count`. */
  readonly names: readonly string[]
  readonly count: number
}

type Make = (code: string, subject: string, reason: string, remedy?: string | null) => Finding

function ofLevel(level: FindingLevel): Make {
  return (code, subject, reason, remedy = null) => ({ level, code, subject, reason, remedy })
}

export const refusal: Make = ofLevel('refusal')
export const expectedFailure: Make = ofLevel('failure')
export const warning: Make = ofLevel('warning')
export const attention: Make = ofLevel('attention')
export const note: Make = ofLevel('note')

export function refusalsFor(code: string, problems: readonly Problem[]): Finding[] {
  return problems.map(({ where, what, fix }) => refusal(code, where, `${where}: ${what}`, fix))
}

export function failingAt(kind: PredictedFailure['kind'], finding: Finding): Finding {
  return { ...finding, fails: kind }
}

export function withRemedies(finding: Finding, ways: readonly Remedy[]): Finding {
  const remedies = safestFirst(ways)
  return remedies.length === 0 ? finding : { ...finding, remedy: sayRemedies(remedies), remedies }
}

/** Says a finding with the commands of one reader, each on a line of its own. */
export function sayFindingTo(reader: Reader, { reason, remedy, remedies }: Cause & Pick<Finding, 'remedies'>): string {
  return sayFinding({ reason, remedy: remedies ? sayRemediesTo(reader, remedies) : remedy })
}

export function isRefusal({ level }: Finding): boolean {
  return level === 'refusal'
}

export function sayFinding({ reason, remedy }: Cause): string {
  return remedy === null ? reason : `${reason}${isCapitalized(remedy) ? '.' : ';'} ${remedy}`
}
