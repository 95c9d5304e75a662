import { type FindingLists, sentencesOf } from '../../src/core/findings/lists.ts'

type Plan = Pick<FindingLists, 'findings'>

export const warningsOf = (plan: Plan): string[] => sentencesOf(plan, 'warning')
export const notesOf = (plan: Plan): string[] => [...sentencesOf(plan, 'note'), ...sentencesOf(plan, 'attention')]

/** Returns the plan with the sentences of its warnings and notes. */
export function withSentences<T extends Plan>(plan: T) {
  return { ...plan, warnings: warningsOf(plan), notes: notesOf(plan) }
}
