import type { CommonProblem } from '../model/problem.js'
import { sayNames } from '../text/lists.js'
import { type Finding, refusal } from './finding.js'

/** Returns one refusal for each problem. Nodes or machines with the same problem share one. */
export function saidOnce(code: string, problems: readonly CommonProblem[]): Finding[] {
  const alike = new Map<string, CommonProblem[]>()
  for (const problem of problems) {
    const key = [problem.of?.kind ?? problem.where, problem.common ?? problem.what, problem.fix].join('\n')
    alike.set(key, [...(alike.get(key) ?? []), problem])
  }
  return [...alike.values()].flatMap((same) => {
    const [first] = same
    if (first === undefined) return []
    const { where, what, fix, of, common = what } = first
    if (same.length === 1 || of === undefined) return [refusal(code, of?.name ?? where, `${where} ${what}`, fix)]
    const names = sayNames(same.flatMap((one) => one.of?.name ?? []))
    return [refusal(code, names, `each of ${same.length} ${of.kind}s (${names}) ${common}`, fix)]
  })
}
