import { describe, expect, it } from 'vitest'
import type { PlanReport } from '../../src/api/activities.js'
import { planText, sayAction } from '../../src/cli/plan.js'
import { FAILED_CHANGE, OPEN_CHANGE } from './open-changes.js'

const plan = (changes: Partial<PlanReport> = {}): PlanReport => ({
  cluster: 'prod',
  batches: [],
  batchCount: 0,
  order: [],
  nodeCount: 0,
  expectedSeconds: null,
  notMeasured: [],
  startsStopped: [],
  skipped: [],
  notes: [],
  warnings: [],
  refusals: [],
  pools: [],
  ...changes,
})

describe('the printed plan', () => {
  it('shows the duration, the order of the nodes and the number of nodes without a name', () => {
    const order = [
      { pool: 'worker', recovery: true, nodeCount: 1, atOnce: 50, nodes: ['w-9: stopped'] },
      { pool: 'worker', recovery: false, nodeCount: 201, atOnce: 10, nodes: ['w-1: offering small → large'] },
    ]

    expect(planText(plan({ order, nodeCount: 202, expectedSeconds: 10_900 })).split('\n')).toEqual([
      'prod: 202 nodes, about 3 h',
      '',
      'worker (recovery), at most 1 node at a time:',
      '  w-9: stopped',
      'worker, at most 10 nodes at a time:',
      '  w-1: offering small → large',
      '  and 200 more nodes',
    ])
  })

  it('shows in its first line that a spec changes no node', () => {
    expect(planText(plan({ nodeCount: 7, onlyStores: true }))).toBe(
      'prod: only stores the settings; with "rollout: true": 7 nodes',
    )
  })

  it.each([
    [20, '1 min'],
    [2_700, '45 min'],
    [86_400, '24 h'],
  ])('rounds a duration of %s s to %s', (expectedSeconds, expected) => {
    expect(planText(plan({ nodeCount: 1, expectedSeconds }))).toBe(`prod: 1 node, about ${expected}`)
  })

  it('shows the other fields if a worker of an older version has sent no order and no duration', () => {
    const { order, expectedSeconds, ...older } = plan({ nodeCount: 2, notes: ['w-3 is not ready'] })

    expect([order, expectedSeconds]).toEqual([[], null])
    expect(planText(older as PlanReport)).toBe('prod: 2 nodes\n\nnote: w-3 is not ready')
  })

  it('shows a failed change and its ways on before the nodes', () => {
    const order = [{ pool: 'worker', recovery: false, nodeCount: 1, atOnce: 1, nodes: ['w-2: offering small → large'] }]

    expect(planText(plan({ order, nodeCount: 1, openChanges: [FAILED_CHANGE] }))).toMatch(
      /failure 5f3a9c1e.*Fix the cause first.*noderoll undo.*noderoll accept prod 5f3a9c1e.*w-2: offering/s,
    )
  })

  it('announces the checks of an open change, unless the rollout leaves out its pool', () => {
    const open = plan({ openChanges: [OPEN_CHANGE] })
    const pools = [
      { pool: 'worker', type: 'worker', machines: 3, outOfDate: 2, unavailable: 0, rolled: false },
    ] as const

    expect(planText(open)).toMatch(/^prod: no node to change, but the open change needs its checks\n/)
    expect(planText({ ...open, pools })).toMatch(/^prod: nothing to do\n/)
    expect([sayAction(open, true), sayAction(open, false), sayAction({ ...open, pools }, true)]).toEqual([
      'Check the open change',
      'Store the settings',
      'Store the settings',
    ])
  })

  it('does not say "nothing to do" above a refusal', () => {
    expect(planText(plan({ refusals: ['host w-1 could not be read'] })).split('\n')).toEqual([
      'prod: the rollout cannot begin',
      'refused: host w-1 could not be read',
    ])
  })

  it('is short if there is nothing to do', () => {
    expect(planText(plan())).toBe('prod: nothing to do')
  })
})
