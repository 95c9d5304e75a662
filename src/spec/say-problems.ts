import type { Problem } from '../core/model/problem.ts'

const MOST_PROBLEMS = 50

/** Formats problems as `field: what; fix`. This file imports no packages, so that the CLI starts quickly. */
export function sayProblems(problems: readonly Problem[]): string {
  return problemLines(problems).join('. ').replaceAll('?. ', '? ')
}

export function problemLines(problems: readonly Problem[]): string[] {
  const shown = problems.slice(0, MOST_PROBLEMS)
  const lines = shown.map(({ where, what, fix }) => `${where}: ${what}${fix === '' ? '' : `; ${fix}`}`)
  return problems.length > shown.length ? [...lines, `${problems.length - shown.length} more not shown`] : lines
}
