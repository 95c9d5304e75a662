import { sayGroup } from '../../core/account/say.ts'
import { type RolloutReport, secondsOf } from '../../core/report/report.ts'
import { bySamePackages, type Effect } from '../../core/tasks/effect.ts'
import { counted, sayNames } from '../../core/text/lists.ts'
import { sayTimeSpan } from '../../core/time/time-span.ts'
import { sayTime, type Table, workSeconds } from './tables.ts'

const UNKNOWN = 'unknown'
const TOOK = 'The column "took" leaves out the waits between the steps.'
const MOST_NAMES_IN_TITLE = 5

/** The evidence for a change ticket: what has happened to each node, and which nodes the rollout has left alone. */
export function nodeTables(report: RolloutReport): Table[] {
  const { nodes, earlier = [], otherNodes = [] } = report
  if (report.change?.drain) {
    const rows = nodes.map((one) => [one.name, one.outcome, sayTime(one.start), sayTimeSpan(workSeconds(one))])
    return [{ title: 'Nodes', about: TOOK, head: ['node', 'result', 'start', 'took'], rows }]
  }

  const isTask = report.change?.task !== undefined
  const head = [...(isTask ? ['packages'] : []), 'kernel', 'rebooted', 'out of service']
  const cells = (one: Effect, missing: string): string[] =>
    [
      ...(isTask ? [one.packages && String(one.packages.length + (one.unlistedPackages ?? 0))] : []),
      sayKernel(one),
      one.rebooted === undefined ? undefined : one.rebooted ? 'yes' : 'no',
      sayOutOfService(one),
    ].map((cell) => cell ?? missing)
  const own = nodes.map((one) => [
    ...[one.name, one.pool, one.changes.join('; '), one.outcome],
    ...cells(one, ['not changed', 'quarantined', 'replaced', 'added'].includes(one.outcome) ? '' : UNKNOWN),
    ...[sayTime(one.start), sayTimeSpan(workSeconds(one))],
  ])
  const before = earlier.map((one) => [
    ...[one.name, one.pool, ...cells(one, UNKNOWN)],
    sayTime(one.outOfService?.[0]?.start ?? UNKNOWN),
  ])
  const others = otherNodes.map(({ group, why = '', names }) => [
    group === 'changed' ? 'changed earlier' : sayGroup(group),
    why,
    names.join(', '),
  ])
  return [
    {
      title: 'Nodes',
      about: TOOK,
      head: ['node', 'pool', 'change', 'result', ...head, 'start', 'took'],
      rows: own,
    },
    { title: 'Changed by an earlier attempt', head: ['node', 'pool', ...head, 'start'], rows: before },
    {
      title: 'Not changed by this rollout',
      head: ['state', 'reason', 'nodes'],
      rows: others,
      count: otherNodes.reduce((sum, { names }) => sum + names.length, 0),
    },
  ]
}

/** Hosts with the same changes share a table, so each host is in one. */
export function packageTables({ nodes, earlier = [] }: RolloutReport): Table[] {
  return bySamePackages([...earlier, ...nodes]).map(({ hosts, packages = [], unlistedPackages }) => {
    const names = hosts.map(({ name }) => name)
    const rows = packages.map(({ name, from, to }) => [name, from ?? '(new)', to ?? '(removed)'])
    if (unlistedPackages) rows.push([`${counted(unlistedPackages, 'package')} not listed`, '', ''])
    return {
      title: `Packages of ${sayNames(names, MOST_NAMES_IN_TITLE)}`,
      ...(names.length > MOST_NAMES_IN_TITLE && { about: `Hosts: ${names.join(', ')}` }),
      head: ['package', 'from', 'to'],
      rows,
    }
  })
}

function sayKernel({ kernel }: Effect): string | undefined {
  return kernel && (kernel.from === kernel.to ? `${kernel.to} (same)` : `${kernel.from ?? UNKNOWN} → ${kernel.to}`)
}

function sayOutOfService({ outOfService }: Effect): string | undefined {
  return outOfService
    ?.map(({ start, end }) => (end === null ? `since ${sayTime(start)}` : sayTimeSpan(secondsOf({ start, end }))))
    .join(' and ')
}
