import { describe, expect, it } from 'vitest'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import type { MaxUnavailable } from '../../../../src/core/model/pool.ts'
import {
  clampOf,
  isUnavailable,
  LARGEST_BATCH,
  takeWithinBudget,
  tooManyNow,
  unavailableClamp,
} from '../../../../src/core/pools/budget.ts'
import { aBatch, anEtcd, aPool, aWorker, CORDONED_BY_US, namesOf, several } from '../../../support/builders.ts'

describe('the limit of unavailable workers', () => {
  it.each<[string, MaxUnavailable, number, number]>([
    ['the default of 1', { count: 1 }, 3, 1],
    ['a number that is smaller than the pool', { count: 2 }, 5, 2],
    ['one less than the size of the pool', { count: 4 }, 5, 4],
    ['the size of the pool is reduced by one', { count: 5 }, 5, 4],
    ['a number above the size of the pool is reduced', { count: 10 }, 5, 4],
    ['a pool with one worker allows one', { count: 3 }, 1, 1],
    ['a pool with two workers allows one', { count: 2 }, 2, 1],
    ['an empty pool', { count: 1 }, 0, 1],
    ['a percentage is rounded down', { percent: 25 }, 7, 1],
    ['a percentage just below a whole number is rounded down', { percent: 33 }, 9, 2],
    ['a percentage that gives a whole number', { percent: 25 }, 8, 2],
    ['a percentage that gives less than one node is raised to one', { percent: 1 }, 60, 1],
    ['100% is reduced by one worker', { percent: 100 }, 4, 3],
    ['50% of an odd number is rounded down', { percent: 50 }, 5, 2],
    ['29% of 100 workers is exactly 29', { percent: 29 }, 100, 29],
    ['7% of 100 workers is exactly 7', { percent: 7 }, 100, 7],
  ])(
    'CKS-09 is calculated from maxUnavailable and the size of the pool: %s',
    (_, maxUnavailable, workers, expected) => {
      expect(unavailableClamp(maxUnavailable, workers).count).toBe(expected)
    },
  )

  it('CKS-09 is at least one, and at most all workers but one, in pools of 1 to 60 workers', () => {
    const wrong: string[] = []
    for (let workers = 1; workers <= 60; workers++) {
      for (let asked = 1; asked <= LARGEST_BATCH; asked++) {
        const most = workers === 1 ? 1 : workers - 1
        const expected = Math.min(asked, most)
        const { count, clamped } = unavailableClamp({ count: asked }, workers)
        if (count !== expected || (clamped === null) !== (asked === expected))
          wrong.push(`${asked} of ${workers}: ${count} (${clamped})`)
      }
    }

    expect(wrong).toEqual([])
  })

  it.each<[string, MaxUnavailable, number, string | null]>([
    ['nothing if maxUnavailable does not need an adjustment', { count: 2 }, 5, null],
    [
      'a number that is reduced',
      { count: 9 },
      5,
      'noderoll uses maxUnavailable 4 instead of 9, because the pool has 5 workers',
    ],
    [
      'a percentage that is reduced',
      { percent: 100 },
      5,
      'noderoll uses maxUnavailable 4 instead of 100%, because the pool has 5 workers',
    ],
    [
      'a percentage that is raised',
      { percent: 10 },
      5,
      'noderoll uses maxUnavailable 1 instead of 10%, because the pool has 5 workers',
    ],
  ])('CKS-09 reports %s', (_, maxUnavailable, workers, expected) => {
    expect(unavailableClamp(maxUnavailable, workers).clamped).toBe(expected)
  })
})

describe('the check for unavailable workers', () => {
  it.each<[string, Member, boolean]>([
    ['a healthy worker is available', aWorker('w'), false],
    ['a stopped machine is unavailable', aWorker('w', { machine: { power: 'stopped' } }), true],
    ['a starting machine is unavailable', aWorker('w', { machine: { power: 'starting' } }), true],
    ['a machine with an unknown power state is unavailable', aWorker('w', { machine: { power: 'unknown' } }), true],
    ['a node that is not ready is unavailable', aWorker('w', { node: { ready: 'notReady' } }), true],
    ['a node with unknown readiness is unavailable', aWorker('w', { node: { ready: 'unknown' } }), true],
    ['a cordoned node is unavailable', aWorker('w', { node: { unschedulable: true } }), true],
    ['a machine without a Node is unavailable', aWorker('w', { node: null }), true],
    ['an external etcd machine needs no Node', anEtcd('e'), false],
    [
      'a schedulable node with annotations of noderoll is available',
      aWorker('w', { node: { marks: CORDONED_BY_US } }),
      false,
    ],
  ])('CKS-09 uses the machine, the Ready condition and the cordon: %s', (_, member, expected) => {
    expect(isUnavailable(member)).toBe(expected)
  })
})

describe('the workers that a batch takes down together', () => {
  const up = several(6, aWorker, 'w')
  const down = (name: string) => aWorker(name, { node: { unschedulable: true } })

  it.each<[string, Member[], Member[], number, string[]]>([
    ['as many as the limit allows', up, [], 2, ['w-1', 'w-2']],
    ['fewer candidates than the limit', up.slice(0, 1), [], 3, ['w-1']],
    ['no candidates', [], [], 3, []],
    ['one node is already unavailable, so the batch has one less', up, [down('x-1')], 2, ['w-1']],
    ['the limit is already reached, but one node is always allowed', up, [down('x-1'), down('x-2')], 2, ['w-1']],
    ['the limit is already exceeded, but one node is always allowed', up, [down('x-1'), down('x-2')], 1, ['w-1']],
    ['a candidate that is already unavailable needs no additional place', [down('x-1'), ...up], [], 2, ['x-1', 'w-1']],
    [
      'all candidates are already unavailable, and the limit allows them together',
      [down('x-1'), down('x-2')],
      [],
      2,
      ['x-1', 'x-2'],
    ],
    [
      'more candidates are already unavailable than the limit allows, so only one is chosen',
      [down('x-1'), down('x-2'), down('x-3')],
      [],
      2,
      ['x-1'],
    ],
  ])('CKS-09 are chosen within the limit of unavailable workers: %s', (_, candidates, others, clamp, expected) => {
    const pool = [...new Set([...candidates, ...up, ...others])]

    expect(namesOf(takeWithinBudget(candidates, pool, clamp))).toEqual(expected)
  })

  it('CKS-09 are at most 50', () => {
    const many = several(200, aWorker, 'w')

    expect(takeWithinBudget(many, many, 120)).toEqual(many.slice(0, 50))
  })
})

describe('a batch that is checked again right before its nodes are cordoned', () => {
  const chosen = ['w-1', 'w-2', 'w-3']

  /**
   * Checks the limit `maxUnavailable` for the batch w-1, w-2, w-3 in a pool of eight nodes. Returns the machines that
   * must wait for a later batch.
   */
  function later(down: readonly string[], asked: number, begun: readonly string[] = []) {
    const members = several(8, aWorker, 'w').map((one) =>
      [...down, ...begun].includes(one.machine.name)
        ? aWorker(one.machine.name, { node: { unschedulable: true } })
        : one,
    )
    const batch = aBatch(members.filter(({ machine }) => chosen.includes(machine.name)))
    const fleet = { pools: [aPool('worker', { maxUnavailable: { count: 3 } })], members }
    const position = { ...START_POSITION, maxUnavailable: asked === 3 ? {} : { worker: { count: asked } } }
    const { count } = clampOf(fleet, position, 'worker')
    return tooManyNow(batch, fleet, new Set(begun.map((name) => `id-${name}`)), count)
  }

  it.each<[string, readonly string[], number, readonly string[], readonly string[]]>([
    ['nothing has changed', [], 3, [], []],
    ['another worker has become unavailable', ['w-5'], 3, [], ['w-3']],
    ['two other workers have become unavailable', ['w-5', 'w-6'], 3, [], ['w-2', 'w-3']],
    [
      'more workers have become unavailable than allowed, but one node may still start',
      ['w-4', 'w-5', 'w-6', 'w-7'],
      3,
      [],
      ['w-2', 'w-3'],
    ],
    ['a node of the batch has been cordoned, which makes no difference', ['w-2'], 3, [], []],
    ['an operator has reduced maxUnavailable', [], 1, [], ['w-2', 'w-3']],
    ['an earlier attempt has cordoned two nodes, which stay in the batch', ['w-5', 'w-6'], 3, ['w-2', 'w-3'], ['w-1']],
    ['an earlier attempt has cordoned all nodes, which stay in the batch', ['w-5', 'w-6'], 3, chosen, []],
  ])('CKS-09 postpones nodes that would exceed maxUnavailable: %s', (_, down, asked, begun, expected) => {
    expect(later(down, asked, begun)?.machineIds ?? []).toEqual(expected.map((name) => `id-${name}`))
  })

  it('CKS-09 reports which nodes must wait, and which nodes are already unavailable', () => {
    expect(later(['w-5', 'w-6'], 3)?.why).toBe(
      'w-2, w-3 must wait: maxUnavailable of pool worker is 3, and these nodes are unavailable: w-5, w-6',
    )
  })
})
