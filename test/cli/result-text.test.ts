import { describe, expect, it, vi } from 'vitest'
import type { RolloutResult } from '../../src/api/results.ts'
import { createOutput } from '../../src/cli/output/output.ts'
import { failureText, resultText } from '../../src/cli/output/result-text.ts'
import { followToEnd } from '../../src/cli/session/follow-rollout.ts'
import { warning } from '../../src/core/findings/finding.ts'
import { ACCEPTANCE, FAILED_CHANGE, OPEN_CHANGE } from './open-changes.ts'

const result = (changes: Partial<RolloutResult>): RolloutResult => ({
  cluster: 'prod',
  outcome: 'failed',
  state: 'Alert',
  done: { count: 1, names: ['w-1'] },
  skipped: [],
  failed: [],
  leftCordoned: [],
  pools: [],
  warnings: [],
  capacity: null,
  lastError: null,
  ...changes,
})

describe('the printed result of a rollout', () => {
  const reason = 'the host has a broken disk'
  const failed = [{ node: 'w-2', step: 'start', type: 'MachineFailed', reason, outcome: 'it stays cordoned' }]
  const pools = [{ pool: 'worker', type: 'worker', machines: 3, outOfDate: 2, unavailable: 1, settings: null }] as const

  it.each([true, false])('repeats only the warning of the plan that asks for an edit (terminal: %s)', async (live) => {
    const output = { ...createOutput('text'), live }
    const edit = 'the spec still holds the undone change of pool worker'
    output.hasShownPlan({
      findings: [warning('some', 'cluster', 'planned'), warning('specHoldsUndone', 'worker', edit)],
    })
    const ended = result({ outcome: 'done', warnings: ['planned', 'unforeseen', edit] })
    const rollout = { result: async () => ended, progress: () => Promise.reject(new Error('ended')) }
    const view = { request: () => ({}), show: vi.fn(), note: vi.fn(), close: vi.fn() }
    const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true)

    await followToEnd(rollout as never, output, view, {})
    const printed = write.mock.calls.join('')
    write.mockRestore()

    expect(printed.match(/planned|unforeseen|undone|still apply/g)).toEqual(['unforeseen', 'undone', 'still apply'])
  })

  it('names lost pods in its first line, instead of a healthy cluster', () => {
    const lostPods = [{ workload: 'Deployment shop/api', lost: 1, ready: 1, wanted: 2 }]

    const [first] = resultText(result({ outcome: 'done', state: 'Running', lostPods })).split('\n')

    expect(first).toMatch(/prod: done, .*, but Deployment shop\/api has lost 1 pod/)
    expect(first).not.toContain('healthy')
    expect(resultText(result({ outcome: 'done', state: 'Alert', lostPods }))).toContain('lost 1 pod; the cluster')
  })

  it('shows the failure of an older worker, which does not count the nodes of the change', () => {
    const ended = result({
      failed,
      pools,
      leftCordoned: [
        { name: 'w-2', pool: 'worker', why: `failed in start: ${reason}` },
        { name: 'w-3', pool: 'worker', why: 'another client has cordoned it' },
      ],
      lastError: `start failed: ${reason}`,
    })

    expect(resultText(ended)).toBe('w-3 stays cordoned: another client has cordoned it')
    expect(failureText(ended).split('\n')).toEqual([
      'prod: stopped.',
      'Why:      w-2: the host has a broken disk. State: it stays cordoned.',
      'Done:     w-1 (in this rollout).',
      '',
      'Next: fix the cause, then start the same rollout again',
    ])
  })

  it('recommends noderoll release if the rollout did not complete its release', () => {
    expect(failureText(result({ failed, state: null }))).toContain(':\n  noderoll release --file SPEC')
  })

  it('warns that the spec repeats a change that the rollout has undone', () => {
    const openChanges = [{ ...FAILED_CHANGE, isUndone: true }]

    const text = failureText(result({ failed, openChanges, undone: { count: 1, names: ['w-1'] } }))

    expect(text).toContain('The same spec repeats the change')
    expect(text).not.toContain('undo')
    expect(text).toMatch(/^Undone: +w-1/m)
  })

  it('names the machines that a stopped replacement has deleted', () => {
    const [some, none] = [
      { count: 1, names: ['w-7'] },
      { count: 0, names: [] },
    ]
    const soFar = { changed: some, begun: none, notYet: none, off: none, cordoned: none }
    const account = { total: 1, changed: 1, current: 0, outOfDate: 0, notChecked: 0, reasons: [], soFar }

    expect(failureText(result({ failed, account, deleted: { count: 1, names: ['w-1'] } }))).toContain('Deleted: w-1')
  })

  it('shows two ways on, and leads to the others', () => {
    const text = failureText(result({ failed, openChanges: [{ ...FAILED_CHANGE, hasFailedPods: true }] }), {
      command: ['noderoll', 'run'],
    })

    expect(text.match(/noderoll \w+/g)).toEqual(['noderoll undo', 'noderoll run', 'noderoll status'])
  })

  it.each(['cancelled', 'done'] as const)('says how to continue a change that stays open after %s', (outcome) => {
    const text = resultText(result({ outcome, openChanges: [OPEN_CHANGE] }))

    expect(text).toContain('Next: start the rollout again, to finish the change')
    expect(text).not.toMatch(/accept|w-2/)
  })

  it('shows only failed changes if the rollout has only stored settings', () => {
    const openChanges = [{ ...OPEN_CHANGE, pool: 'batch' }, FAILED_CHANGE]

    expect(resultText(result({ outcome: 'stored', openChanges })).match(/of pool \w+/g)).toEqual(['of pool worker'])
  })

  it('shows who has accepted a failure, when and why', () => {
    expect(resultText(result({ outcome: 'done', accepted: [ACCEPTANCE] })).split('\n')[1]).toBe(
      'ada accepted failure 5f3a9c1e at 2026-01-02 04:00:00Z: not in use',
    )
  })

  it.each<[string, boolean, number, string]>([
    ['a first rollout', false, 1, '1 node rolled (w-1)'],
    ['a retry', false, 2, '1 node rolled (w-1), 1 more by earlier rollouts'],
    ['an undo in two parts', true, 2, '1 node rolled back (w-1), 1 more by earlier rollouts'],
  ])('agrees with the count of all nodes after %s', (_, isUndo, changed, words) => {
    const account = { total: changed, changed, current: 0, outOfDate: 0, notChecked: 0, reasons: [] }
    const change = { nodes: 1, of: 2, actions: [], pools: [], irreversible: [], ...(isUndo && { isUndo }) }

    expect(resultText(result({ outcome: 'done', state: null, account, change })).split('\n')[0]).toBe(
      `prod: done, ${words}`,
    )
  })

  it('gives nodes with the same reason one line', () => {
    const nodes = (why: string, ...names: string[]) => names.map((name) => ({ name, pool: 'worker', why }))
    const [skipped, leftCordoned] = [nodes('it is in skipNodes', 'w-2', 'w-3'), nodes('not Ready', 'w-4', 'w-5')]

    expect(
      resultText(result({ outcome: 'done', skipped, leftCordoned }))
        .split('\n')
        .slice(2),
    ).toEqual(['skipped w-2, w-3: it is in skipNodes', 'w-4, w-5 stay cordoned: not Ready'])
  })

  it('mentions a skipped node only once', () => {
    const skipped = [{ name: 'w-3', pool: 'worker', why: 'its machine is stopped' }]
    const lastError = 'skipped: w-3 (its machine is stopped)'

    expect(resultText(result({ outcome: 'done', skipped, lastError })).match(/w-3/g)).toHaveLength(1)
  })

  it('does not call the cluster healthy if only its nodes are', () => {
    expect(resultText(result({ state: 'Running', openChanges: [FAILED_CHANGE] }))).toContain('cluster needs attention')
  })

  it('shows who cancelled the rollout', () => {
    const text = resultText(result({ outcome: 'cancelled', state: 'Running', lastError: 'cancelled by ada' }))

    expect(text).toMatch(/^prod: cancelled.*cancelled by ada/s)
  })
})
