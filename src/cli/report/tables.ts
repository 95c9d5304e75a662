import type { AccountReason } from '../../core/account/account.ts'
import { sayAccount, sayAccountReason } from '../../core/account/say.ts'
import { sayChange } from '../../core/description/say.ts'
import { isMove } from '../../core/model/node-drain.ts'
import { drainVerdictLines } from '../../core/remedies/of-drain.ts'
import {
  type Period,
  type ReportedNode,
  type ReportedStep,
  type RolloutReport,
  secondsOf,
} from '../../core/report/report.ts'
import { counted, sayNames } from '../../core/text/lists.ts'
import { repeats } from '../../core/text/sentences.ts'
import { sayTimeSpan } from '../../core/time/time-span.ts'
import type { KnownSpec } from '../output/known-spec.ts'
import { namesNodes } from './stop.ts'

/** The content that the Markdown and the HTML page share. Its texts are not escaped. */
export interface Table {
  readonly title: string
  /** A sentence above the rows. */
  readonly about?: string
  /** Set if a row stands for several things. */
  readonly count?: number
  readonly head: readonly string[]
  readonly rows: readonly (readonly string[])[]
}

export function titleOf({ cluster, drain }: RolloutReport, spec: KnownSpec): string {
  const job = drain === undefined ? 'Rollout of' : isMove(drain) ? 'Move in' : 'Drain in'
  return `${job} ${spec.withContext(cluster)}`
}

export function sayTime(iso: string): string {
  return iso.slice(0, 19).replace('T', ' ')
}

export function sayLength(period: Period): string {
  return sayTimeSpan(secondsOf(period))
}

/** How long noderoll has worked on a node. It leaves out the waits between the steps, such as a soak before an undo. */
export function workSeconds({ steps }: ReportedNode): number {
  return steps.reduce((sum, step) => sum + secondsOf(step), 0)
}

export function changeOf({ change }: RolloutReport): string[] {
  return change === undefined ? [] : [`Change: ${sayChange(change)}`]
}

export function factsOf(report: RolloutReport): [name: string, value: string][] {
  // `run` writes this report at its start, and a kill leaves it. It knows nothing of the nodes.
  if (report.outcome === 'running' && report.workflowId === '') return [['Started', `${sayTime(report.start)} UTC`]]
  const outcomes = report.nodes.map(({ outcome }) => outcome)
  const counts = [...new Set(outcomes)].map((kind) => `${outcomes.filter((one) => one === kind).length} ${kind}`)
  const nodes: [string, string][] = [['Nodes', counts.join(', ') || 'none changed by this rollout']]
  const ended = report.applications?.lost?.pods ?? []
  if (report.account) nodes.push(['Cluster', sayAccount(report.account)])
  return [
    ...(namesNodes(report) ? [] : nodes),
    ...outageFacts(report),
    ...(ended.length > 0 ? [['Ended for good', sayNames(ended)] satisfies [string, string]] : []),
    ['Duration', sayLength(report)],
    [report.isComplete ? 'Started' : 'Covers from', `${sayTime(report.start)} UTC`],
    [report.outcome === 'running' ? 'Reported' : 'Ended', `${sayTime(report.end)} UTC`],
  ]
}

function outageFacts({ applications }: RolloutReport): [name: string, value: string][] {
  if (applications === undefined) return []
  const { count, unplanned, isPartial } = applications.outages
  if (count === 0) return [['New outages', isPartial ? 'none seen, but noderoll has not watched all the time' : 'none']]
  const surprises = unplanned > 0 ? `, ${unplanned} unexpected` : ''
  return [['New outages', `${isPartial ? 'at least ' : ''}${counted(count, 'workload')}${surprises}`]]
}

/** What a reader must see first. */
export function alertsOf(report: RolloutReport, spec: KnownSpec): string[] {
  const { error, failed, isComplete, account, drain } = report
  const incomplete =
    'This report is incomplete: Temporal has deleted the first runs. Raise the retention of the namespace'
  // The stop says the rest.
  const isTold = failed !== undefined || namesNodes(report)
  return [
    ...(isComplete ? [] : [incomplete]),
    ...(isTold || error === null ? [] : [spec.completeCommands(error)]),
    ...(namesNodes(report) ? [] : reasonsOf(account, 'outOfDate')),
    ...(drain?.doubts?.length ? drainVerdictLines(drain) : []),
  ]
}

/** Such nodes are usually no fault, for example a control node in no pool. */
export function asidesOf({ account, drain, outcome }: RolloutReport): string[] {
  if (drain && outcome === 'done' && !drain.doubts?.length) return drainVerdictLines(drain)
  return reasonsOf(account, 'notChecked')
}

function reasonsOf(account: RolloutReport['account'], group: AccountReason['group']): string[] {
  return account?.reasons.filter((one) => one.group === group).map(sayAccountReason) ?? []
}

export function saySource({ workflowId, runIds }: RolloutReport): string {
  if (runIds.length === 0) return 'All times are UTC. Source: the command noderoll run'
  return `All times are UTC. Source: workflow ${workflowId}, ${runIds.length === 1 ? 'run' : 'runs'} ${runIds.join(', ')}`
}

/** Leaves out the causes that the alerts give. */
export function problemTables(report: RolloutReport): Table[] {
  const { nodes, steps, error, failed: causes = [], accepted = [], plannedDataLoss = [] } = report
  const said = [error, ...causes.map(({ reason }) => reason)].join('\n')
  const warnings = report.warnings.filter((one) => !causes.some(({ reason }) => repeats(one, reason)))
  const failed = [...nodes, { name: '(rollout)', steps }].flatMap(({ name, steps: own }) =>
    own
      .filter(({ outcome, note }) => outcome === 'failed' && !(note && said.includes(note)))
      .map(({ step, end, note }) => [sayTime(end), name, step, note ?? '']),
  )
  const decisions = accepted.map(({ at, id, by, reason, failure }) => [sayTime(at), id, by, reason, failure])
  return [
    { title: 'Accepted failures', head: ['time', 'id', 'by', 'reason', 'failure'], rows: decisions },
    { title: 'Failed steps', head: ['time', 'node', 'step', 'reason'], rows: failed },
    {
      title: 'Data loss in the plan',
      about: 'The plan named these losses for all its nodes. They apply to each node that was drained or changed.',
      head: ['loss'],
      rows: plannedDataLoss.map((loss) => [loss]),
    },
    { title: 'Warnings', head: ['warning'], rows: warnings.map((warning) => [warning]) },
  ]
}

export function detailTables(report: RolloutReport): Table[] {
  const commands = report.commands.map(({ at, command, by }) => [sayTime(at), command, by ?? 'unknown'])
  const holds = report.holds.map((hold) => [sayTime(hold.start), sayLength(hold), hold.kind, hold.reason])
  return [
    { title: 'Commands', head: ['time', 'command', 'by'], rows: commands },
    { title: 'Holds', head: ['start', 'duration', 'kind', 'reason'], rows: holds },
    durationTable(report),
  ]
}

export function stepTable(steps: readonly ReportedStep[]): Table {
  const rows = steps.map((one) => {
    const attempts = one.attempts > 1 ? ` after ${one.attempts} attempts` : ''
    return [sayTime(one.start), one.step, sayLength(one), `${one.outcome}${attempts}`, one.note ?? '']
  })
  return { title: 'Steps', head: ['start', 'step', 'duration', 'result', 'note'], rows }
}

function durationTable({ nodes }: RolloutReport): Table {
  const all = nodes.flatMap(({ name, steps }) =>
    steps.map((one) => ({ name, step: one.step, seconds: secondsOf(one) })),
  )
  const rows = [...new Set(all.map(({ step }) => step))].map((step) => {
    const sorted = all.filter((one) => one.step === step).sort((a, b) => b.seconds - a.seconds)
    const say = (index: number): string => sayTimeSpan(sorted[index]?.seconds ?? 0)
    return [step, String(sorted.length), say(Math.floor(sorted.length / 2)), say(0), sorted[0]?.name ?? '']
  })
  return { title: 'Step durations', head: ['step', 'count', 'median', 'longest', 'slowest node'], rows }
}
