import { figure } from '../figure.js'
import type { Result } from './run-scenario.js'
import { NODES } from './scenario.js'
import type { Tool } from './tool.js'

type Verdict = 'right done' | 'right stop' | 'false done' | 'needless stop' | 'bad change without harm'

function verdictOf({ scenario, end, changed, harm }: Result): Verdict {
  if (scenario.kind === 'bad' && harm.length === 0) return 'bad change without harm'
  if (end.kind === 'stopped') return scenario.kind === 'bad' ? 'right stop' : 'needless stop'
  return harm.length === 0 && changed.length === NODES.length ? 'right done' : 'false done'
}

export function printResult(tool: Tool, result: Result): void {
  const { scenario, end, changed, harm, seconds } = result
  if (end.output !== '') console.error(end.output.trimEnd().replace(/^/gm, '    '))
  const facts = [
    `${verdictOf(result)} after ${Math.round(seconds)} s`,
    `changed ${changed.length} of ${NODES.length} machines`,
    `harm: ${harm.join(', ') || 'none'}`,
  ]
  console.error(`${tool.name}, ${scenario.name}: ${facts.join('; ')}`)
}

export function printFigures({ metricPrefix }: Tool, results: readonly Result[]): void {
  const print = (metric: string, value: number, unit: string): void =>
    figure('bad-changes', metricPrefix + metric, value, unit)
  const count = (verdict: Verdict): number => results.filter((result) => verdictOf(result) === verdict).length
  const bad = results.filter(({ scenario }) => scenario.kind === 'bad')
  const totalSeconds = results.reduce((sum, { seconds }) => sum + seconds, 0)
  print('bad_changes', bad.length, 'changes')
  print('good_changes', results.length - bad.length, 'changes')
  print('false_done', count('false done'), 'changes')
  print('needless_stops', count('needless stop'), 'changes')
  for (const { scenario, changed } of bad)
    print(`machines_reached_${scenario.name.replaceAll('-', '_')}`, changed.length, 'machines')
  print('duration', totalSeconds, 's')
}

/** Returns the reasons to fail the benchmark. A bad change without harm proves nothing about any tool. */
export function problemsOf(tool: Tool, results: readonly Result[]): string[] {
  const failing: Verdict[] = ['bad change without harm']
  if (tool.mustBeRight) failing.push('false done', 'needless stop')
  return results
    .filter((result) => failing.includes(verdictOf(result)))
    .map((result) => `${tool.name}, ${result.scenario.name}: ${verdictOf(result)}`)
}
