import { describe, expect, it } from 'vitest'
import { acceptText, changeLines, waysOn } from '../../src/cli/output/change-text.ts'
import { foldLines } from '../../src/cli/output/layout.ts'
import { statusText } from '../../src/cli/output/status-text.ts'
import type { ClusterStatus, OpenChange } from '../../src/client/index.ts'
import type { AccountReason } from '../../src/core/account/account.ts'
import { ACCEPTANCE, FAILED_CHANGE, FAILURE, OPEN_CHANGE } from './open-changes.ts'

const status = (changes: Partial<ClusterStatus> = {}): ClusterStatus => ({
  ...{ cluster: 'prod', state: 'Alert', holder: null, holderSince: null, lastError: null, capacity: null },
  ...{ pools: [], marked: [], problems: [], nextPage: null, openChanges: [FAILED_CHANGE] },
  ...changes,
})

describe('the printed open change', () => {
  it('follows the state in the status, with its failure first and the three ways on', () => {
    expect(statusText(status({ openChanges: [{ ...FAILED_CHANGE, hasFailedPods: true }] })).split('\n')).toEqual([
      'prod: a rollout failed; the cluster needs attention',
      '',
      'open change of pool worker, since 2026-01-02 03:00:00Z',
      '  failure 5f3a9c1e (WorkloadsUnhealthy): shop/web has 1 of 2 pods Ready',
      '',
      'Next: go back to the last good settings:',
      '  noderoll undo --file SPEC',
      'Or fix the cause, then start the same rollout again',
      'Or accept the failure (risk: it stays broken, and can spread):',
      '  noderoll accept prod 5f3a9c1e --reason TEXT',
    ])
  })

  it.each([
    ['could not drain w-2', OPEN_CHANGE, 'Next: fix the cause, then start the rollout again'],
    ['could not drain w-3', { ...OPEN_CHANGE, accepted: [ACCEPTANCE] }, 'Next: fix the cause, then start'],
    [ACCEPTANCE.failure, { ...OPEN_CHANGE, accepted: [ACCEPTANCE] }, 'Next: start the rollout again'],
  ])('has the next step after the error "%s"', (lastError, change, next) => {
    expect(statusText(status({ lastError, openChanges: [change] }))).toContain(next)
  })

  it('asks for no repair after a cancel', () => {
    const cancelled = status({ lastError: 'ada has ended it', lastErrorKind: 'cancel', openChanges: [OPEN_CHANGE] })

    expect(statusText(cancelled)).toContain('Next: start the rollout again')
  })

  const pool = { pool: 'worker', type: 'worker', machines: 3, outOfDate: 2, unavailable: 0, settings: null } as const
  const reason = (why: string, ...names: string[]) => ({ group: 'outOfDate', why, names, count: names.length }) as const
  const waiting = (...names: string[]) => ({ ...reason('not changed yet', ...names), onlyWaits: true }) as const
  it.each<[string, OpenChange, AccountReason[], string[]]>([
    ['a trial', OPEN_CHANGE, [waiting('w-2', 'w-3')], ['  out of date in worker: w-2, w-3']],
    [
      'a failure and a restore',
      FAILED_CHANGE,
      [waiting('w-3'), reason('the change has failed', 'w-2')],
      ['  out of date: w-2 (the change has failed)', '  out of date in worker: w-3'],
    ],
  ])('leaves it to the count of the nodes to name each remaining node once, after %s', (_, open, reasons, named) => {
    const account = { total: 3, changed: 1, current: 0, outOfDate: 2, notChecked: 0, reasons }
    const pools = [{ ...pool, outOfDateNodes: ['w-2', 'w-3'] }]

    const lines = statusText(status({ account, pools, openChanges: [open] })).split('\n')

    expect(lines.filter((line) => /w-\d/.test(line))).toEqual(named)
  })

  it('names the remaining nodes of each change, if the changes are of different kinds', () => {
    const openChanges: OpenChange[] = [OPEN_CHANGE, { ...OPEN_CHANGE, kind: 'reboot' }]

    expect(statusText(status({ openChanges })).match(/still open: 2 more nodes/g)).toHaveLength(2)
  })

  it('says what is down now after an acceptance, and advises no other acceptance', () => {
    const applications = { outages: { count: 0, unplanned: 0, workloads: [] }, down: ['Deployment shop/db'] }
    const lastStop = { at: FAILURE.at, checkedAt: FAILURE.at, failed: [{ node: 'w-1', reason: 'why' }], applications }
    const openChanges = [{ ...OPEN_CHANGE, accepted: [ACCEPTANCE] }]

    const text = statusText(status({ lastError: ACCEPTANCE.failure, lastStop, openChanges }))

    expect(text).toMatch(/Down now: shop\/db.*accepted.*start the rollout again, to finish/s)
    expect(text).not.toContain('last error')
  })

  it('does not repeat the last error', () => {
    const text = statusText(status({ lastError: `recovery failed: ${FAILURE.message}` }))

    expect(text.split(FAILURE.message)).toHaveLength(2)
    expect(text).toContain('failure 5f3a9c1e')
  })

  it('has no ways on while a rollout holds the cluster', () => {
    expect(statusText(status({ holder: 'server/ns/id/run' }))).not.toMatch(/Next|noderoll/)
  })

  const otherFailure = { ...FAILED_CHANGE, pool: 'batch', failure: { ...FAILURE, id: '00c0ffee' } }
  it.each<[string, OpenChange[], string[]]>([
    ['no failure', [OPEN_CHANGE], ['undo --file']],
    ['a failed reboot', [{ ...FAILED_CHANGE, kind: 'reboot', canUndo: false }], ['accept prod 5f3a9c1e']],
    ['an unfinished undo', [{ ...OPEN_CHANGE, isUndone: true }], []],
    ['one failure in two pools', [FAILED_CHANGE, FAILED_CHANGE], ['undo --file', 'accept prod 5f3a9c1e']],
    [
      'a failed reboot beside open settings',
      [OPEN_CHANGE, { ...FAILED_CHANGE, kind: 'reboot', canUndo: false }],
      ['accept prod 5f3a9c1e'],
    ],
    [
      'a failed task beside open settings',
      [OPEN_CHANGE, { ...FAILED_CHANGE, kind: 'task', canUndo: false }],
      ['accept prod 5f3a9c1e'],
    ],
    ['two failures', [FAILED_CHANGE, otherFailure], ['undo --file', 'accept prod 5f3a9c1e', 'accept prod 00c0ffee']],
  ])('offers only the commands that can work: %s', (_, changes, commands) => {
    const offered = waysOn('prod', changes).flatMap((line) => /noderoll (.*?)( SPEC| --reason)/.exec(line)?.[1] ?? [])

    expect(offered).toEqual(commands)
  })

  it('stays short for a large pool', () => {
    const names = Array.from({ length: 100 }, (_, index) => `w-${index}`)
    const lines = changeLines([{ ...OPEN_CHANGE, lacks: names }])

    expect(lines.slice(7)).toEqual(['  and 94 more; -o json lists them'])
  })

  it('fits 80 columns, but no command is broken across lines', () => {
    const cluster = 'c'.repeat(63)
    const openChanges = [{ ...FAILED_CHANGE, failure: { ...FAILURE, message: 'a long message '.repeat(20) } }]

    const lines = foldLines(statusText(status({ cluster, openChanges })), 80).split('\n')

    expect(lines.filter((line) => line.length > 80)).toEqual([`  noderoll accept ${cluster} 5f3a9c1e --reason TEXT`])
  })

  it('after an acceptance, names what was accepted and what to do next', () => {
    const lists = { nodes: ['w-1'], workloads: ['Deployment shop/web'], gates: [] }

    const lines = acceptText({ cluster: 'prod', accepted: ACCEPTANCE, ...lists, openChanges: [OPEN_CHANGE] }).split(
      '\n',
    )

    expect(lines.slice(0, 5)).toEqual([
      'prod: ada accepted failure 5f3a9c1e at 2026-01-02 04:00:00Z: not in use',
      '  failure: shop/web has 1 of 2 pods Ready',
      '  nodes that the change now skips: w-1',
      '  workloads whose present state counts as normal: Deployment shop/web',
      '',
    ])
    expect(lines).toContain('Next: start the rollout again, to finish the change')
  })
})
