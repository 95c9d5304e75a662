import { type Finding, refusal } from './findings/finding.js'
import type { Problem } from './model/problem.js'
import { sayNames } from './progress.js'

/** Returns one sentence for each problem. Nodes or machines with the same problem share one sentence. */
export function saidOnce(code: string, problems: readonly Problem[]): Finding[] {
  const alike = new Map<string, Problem[]>()
  for (const problem of problems) {
    const key = [kindOf(problem), shared(problem.what), problem.fix].join('\n')
    alike.set(key, [...(alike.get(key) ?? []), problem])
  }
  return [...alike.values()].flatMap((same) => {
    const [first] = same
    if (first === undefined) return []
    if (same.length === 1) return [refusal(code, first.where, `${first.where} ${first.what}`, first.fix)]
    const names = sayNames(same.map(({ where }) => where.slice(kindOf(first).length + 1)))
    return [
      refusal(code, names, `each of ${same.length} ${kindOf(first)}s (${names}) ${shared(first.what)}`, first.fix),
    ]
  })
}

/** Returns the kind of object that has the problem, for example `node` for `node w-1`. */
function kindOf({ where }: Problem): string {
  return /^(node|machine) /.exec(where)?.[1] ?? where
}

/** Removes the text in parentheses at the end of `what`. Nodes with the same problem can differ in this text. */
function shared(what: string): string {
  return what.replace(/ \([^()]*\)$/, '')
}
