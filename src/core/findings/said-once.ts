import { groupBy } from '../model/group-by.ts'
import type { CommonProblem } from '../model/problem.ts'
import { sayNames } from '../text/lists.ts'
import { type Finding, refusal } from './finding.ts'

/** Returns one refusal for each problem. Nodes or machines with the same problem share one. */
export function saidOnce(code: string, problems: readonly CommonProblem[]): Finding[] {
  const alike = groupBy(problems, (one) => [one.of?.kind ?? one.where, one.common ?? one.what, one.fix].join('\n'))
  return [...alike.values()].flatMap((same) => {
    const [{ where, what, fix, of, common = what }] = same
    if (same.length === 1 || of === undefined) return [refusal(code, of?.name ?? where, `${where} ${what}`, fix)]
    const names = sayNames(same.flatMap((one) => one.of?.name ?? []))
    return [refusal(code, names, `each of ${same.length} ${of.kind}s (${names}) ${common}`, fix)]
  })
}
