import { figure } from '../figure.ts'
import type { Result } from './run-scenario.ts'
import { NODES } from './scenario.ts'
import type { Tool } from './tool.ts'

/** A crashed pod stays in its Service for a moment, so some requests in a row can fail. */
const OUTAGE_SECONDS = 5

type Verdict =
  | 'right done'
  | 'right stop'
  | 'late stop'
  | 'stop after an outage'
  | 'stop without the database'
  | 'false done'
  | 'needless stop'
  | 'bad change without harm'

function verdictOf({ scenario, end, changed, harm, answers, exposed, rescue }: Result): Verdict {
  if (scenario.kind === 'bad' && harm.length === 0) return 'bad change without harm'
  if (end.kind === 'stopped' && (answers?.silentSeconds ?? 0) > OUTAGE_SECONDS) return 'stop after an outage'
  if (end.kind === 'stopped' && rescue && rescue.writes?.lost !== 0) return 'stop without the database'
  const isLate = exposed !== undefined && (exposed.length > 0 || changed.length > 1 || answers?.failed !== 0)
  if (end.kind === 'stopped' && isLate) return 'late stop'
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
  for (const { scenario, changed, exposed, answers } of bad) {
    const name = scenario.name.replaceAll('-', '_')
    print(`machines_reached_${name}`, changed.length, 'machines')
    if (exposed !== undefined) print(`pods_exposed_${name}`, exposed.length, 'pods')
    if (answers === undefined) continue
    print(`requests_${name}`, answers.sent, 'requests')
    print(`failed_requests_${name}`, answers.failed, 'requests')
    print(`seconds_without_answer_${name}`, answers.silentSeconds, 's')
  }
  for (const { writes } of bad.flatMap(({ rescue }) => rescue ?? [])) {
    print('databases_down_at_stop', Number(writes === null), 'databases')
    if (writes === null) continue
    print('database_rows', writes.acknowledged, 'rows')
    print('database_rows_lost', writes.lost, 'rows')
    print('database_outage', Math.max(0, ...writes.outagesInSeconds), 's')
  }
  print('duration', totalSeconds, 's')
}

/** Returns the reasons to fail the benchmark. A bad change without harm proves nothing about any tool. */
export function problemsOf(tool: Tool, results: readonly Result[]): string[] {
  const failing: Verdict[] = ['bad change without harm']
  if (tool.mustBeRight)
    failing.push('false done', 'needless stop', 'late stop', 'stop after an outage', 'stop without the database')
  return results
    .filter((result) => failing.includes(verdictOf(result)))
    .map((result) => `${tool.name}, ${result.scenario.name}: ${verdictOf(result)}`)
}
