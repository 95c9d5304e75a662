import { describe, expect, it } from 'vitest'
import { countPools, nextBatch } from '../../../../src/core/choice/next-batch.ts'
import type { RolloutFacts } from '../../../../src/core/choice/work.ts'
import { START_POSITION } from '../../../../src/core/model/batch.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import type { MaxUnavailable } from '../../../../src/core/model/pool.ts'
import {
  aControl,
  aGroup,
  aNode,
  anEtcd,
  aPool,
  aWorker,
  LARGE,
  several,
  someFacts,
  someSettings,
} from '../../../support/builders.ts'
import { next, stopped, upToDate } from './next-batch-words.ts'

describe('the next batch', () => {
  it.each<[string, Member[], string]>([
    ['no node if all nodes are up to date', several(3, aWorker, 'w', upToDate), 'done'],
    ['no node in a cluster without pools', [], 'done'],
    [
      'an etcd machine before all other nodes',
      [aWorker('w-1'), ...several(3, aControl, 'cp'), ...several(3, anEtcd, 'e')],
      'e-1 roll',
    ],
    ['one etcd machine, although all are out of date', several(5, anEtcd, 'e'), 'e-1 roll'],
    ['control nodes before workers', [aWorker('w-1'), ...several(3, aControl, 'cp')], 'cp-1 roll'],
    ['one control node, although all are out of date', several(5, aControl, 'cp'), 'cp-1 roll'],
    ['only nodes that are out of date', [aWorker('w-1', upToDate), aWorker('w-2'), aWorker('w-10')], 'w-2 roll'],
  ])('CKS-08 follows the rollout order: %s', (_, members, expected) => {
    expect(next(someFacts(members))).toBe(expected)
  })

  it('CKS-08 contains workers of one pool only, and pools follow the order of the spec', () => {
    const members = [...several(3, aWorker, 'a', { pool: 'a' }), ...several(3, aWorker, 'b', { pool: 'b' })]
    const pools = ['b', 'a'].map((name) => aPool(name, { settings: LARGE, maxUnavailable: { count: 2 } }))

    expect(next(someFacts(members, { pools }))).toBe('b-1 roll, b-2 roll')
    const half = members.map((member) =>
      member.pool === 'b' && member.machine.name !== 'b-3'
        ? aWorker(member.machine.name, { pool: 'b', ...upToDate })
        : member,
    )
    expect(next(someFacts(half, { pools }))).toBe('b-3 roll')
  })

  it('CKS-10 reports each difference as the reason, and keeps the old settings for a rollback', () => {
    const member = aWorker('w-1', {
      machine: { providerId: 'sim://1', affinityGroups: [aGroup('near'), aGroup('host-7', true)] },
      node: { providerId: 'sim://1' },
    })
    const settings = { offerings: ['large', 'huge'], rootDiskGiB: 80, affinityGroups: ['far'] }

    const answer = nextBatch(
      someFacts([member, aWorker('w-2', upToDate)], { pools: [aPool('worker', { settings })] }),
      START_POSITION,
    )

    expect(answer.kind === 'batch' && answer.batch).toEqual({
      pool: 'worker',
      type: 'worker',
      recovery: false,
      nodes: [
        {
          node: 'w-1',
          machineId: 'id-w-1',
          machineName: 'w-1',
          providerId: 'sim://1',
          pool: 'worker',
          type: 'worker',
          how: 'roll',
          etcdMember: false,
          why: 'offering small → large or huge, root disk 50 → 80 GiB, affinity groups near → far',
          was: { offering: 'small', rootDiskGiB: 50, affinityGroups: ['near'] },
          wants: settings,
        },
      ],
    })
  })

  it('CKS-18 expects no etcd member on a control node if dedicated etcd nodes exist outside the pools', () => {
    const outsiders = ['e-1', 'e-2', 'e-3'].map((name) => aNode(name, { etcdRole: true }))

    const answer = nextBatch(someFacts(several(2, aControl, 'cp'), { outsiders }), START_POSITION)

    expect(answer.kind === 'batch' && answer.batch.nodes[0]).toMatchObject({
      node: 'cp-1',
      etcdMember: false,
    })
  })

  it.each<[string, Member[], boolean]>([
    ['an external etcd machine', several(3, anEtcd, 'e'), true],
    ['a control node with stacked etcd', several(3, aControl, 'cp'), true],
    ['a control node with external etcd', [...several(3, anEtcd, 'e', upToDate), ...several(3, aControl, 'cp')], false],
    ['a worker', [aWorker('w-1')], false],
  ])('CKS-18 records whether an etcd member must return after the restart: %s', (_, members, expected) => {
    const answer = nextBatch(someFacts(members), START_POSITION)

    expect(answer.kind === 'batch' && answer.batch.nodes[0]?.etcdMember).toBe(expected)
  })
})

describe('the number of workers in a batch', () => {
  function facts(members: readonly Member[], maxUnavailable: MaxUnavailable): RolloutFacts {
    return someFacts(members, { pools: [aPool('worker', { settings: LARGE, maxUnavailable })] })
  }
  const cordoned = { ...upToDate, node: { unschedulable: true } }

  it.each<[string, Member[], MaxUnavailable, string]>([
    ['one worker by default', several(4, aWorker, 'w'), { count: 1 }, 'w-1 roll'],
    ['as many workers as maxUnavailable', several(4, aWorker, 'w'), { count: 2 }, 'w-1 roll, w-2 roll'],
    ['at most all workers but one', several(3, aWorker, 'w'), { count: 9 }, 'w-1 roll, w-2 roll'],
    ['the only worker of a pool', several(1, aWorker, 'w'), { count: 9 }, 'w-1 roll'],
    [
      'a percentage of all workers in the pool, including up-to-date ones',
      [...several(2, aWorker, 'w'), ...several(2, aWorker, 'x', upToDate)],
      { percent: 50 },
      'w-1 roll, w-2 roll',
    ],
    [
      'one worker less if another one is cordoned',
      [...several(3, aWorker, 'w'), aWorker('x-1', cordoned)],
      { count: 2 },
      'w-1 roll',
    ],
    [
      'one worker less if another one is not ready',
      [...several(3, aWorker, 'w'), aWorker('x-1', { ...upToDate, node: { ready: 'notReady' } })],
      { count: 2 },
      'w-1 roll',
    ],
    [
      'one worker, even if too many others are unavailable',
      [...several(3, aWorker, 'w'), aWorker('x-1', cordoned), aWorker('x-2', cordoned)],
      { count: 1 },
      'w-1 roll',
    ],
    [
      'a cordoned worker that is out of date, and one more',
      [aWorker('w-1', { node: { unschedulable: true } }), ...several(3, aWorker, 'x')],
      { count: 2 },
      'w-1 roll, x-1 roll',
    ],
  ])('CKS-09 follows maxUnavailable: %s', (_, members, maxUnavailable, expected) => {
    expect(next(facts(members, maxUnavailable))).toBe(expected)
  })

  it('CKS-09 does not depend on unavailable nodes of other pools', () => {
    const members = [...several(4, aWorker, 'w'), aWorker('x-1', { pool: 'other', ...cordoned })]
    const pools = ['worker', 'other'].map((name) => aPool(name, { settings: LARGE, maxUnavailable: { count: 2 } }))

    expect(next(someFacts(members, { pools }))).toBe('w-1 roll, w-2 roll')
  })

  it.each([
    ['if all workers are available', 0],
    ['if 20 of 100 workers are already unavailable', 20],
  ])('CKS-09 is at most 50, %s', (_, unavailable) => {
    const members = [...several(200, aWorker, 'w'), ...several(unavailable, aWorker, 'x', cordoned)]

    const answer = nextBatch(facts(members, { count: 100 }), START_POSITION)

    expect(answer.kind === 'batch' && answer.batch.nodes.length).toBe(50)
  })

  it('CKS-09 follows the maxUnavailable that an operator set during the rollout', () => {
    const position = { ...START_POSITION, maxUnavailable: { worker: { count: 3 } } }

    expect(next(facts(several(5, aWorker, 'w'), { count: 1 }), position)).toBe('w-1 roll, w-2 roll, w-3 roll')
  })

  it.each<[string, MaxUnavailable, string[]]>([
    [
      'is reported',
      { count: 9 },
      ['pool worker: noderoll uses maxUnavailable 2 instead of 9, because the pool has 3 workers'],
    ],
    ['is not reported if it changes nothing', { count: 2 }, []],
  ])('CKS-09 a maxUnavailable above the limit %s', (_, maxUnavailable, expected) => {
    const members = several(3, aWorker, 'w')

    expect(nextBatch(facts(members, maxUnavailable), START_POSITION).view.notes).toEqual(expected)
  })

  it('CKS-09 has no note about a lower limit for control pools and empty pools', () => {
    const pools = [aPool('control', { maxUnavailable: { count: 9 } }), aPool('empty', { maxUnavailable: { count: 9 } })]

    expect(nextBatch(someFacts(several(3, aControl, 'cp'), { pools }), START_POSITION).view.notes).toEqual([])
  })
})

describe('the machine counts of each pool', () => {
  it('CKS-06 include all, outdated and unavailable machines, even if the pool is empty', () => {
    const members = [
      aControl('cp-1'),
      aWorker('w-1', stopped()),
      aWorker('w-2', { ...upToDate, node: { unschedulable: true } }),
      aWorker('w-3', upToDate),
    ]
    const pools = [
      aPool('control', { settings: someSettings({ rootDiskGiB: 50 }) }),
      aPool('worker', { settings: LARGE }),
      aPool('gpu', { settings: LARGE }),
    ]

    expect(countPools(someFacts(members, { pools }))).toEqual([
      { pool: 'control', type: 'control', machines: 1, outOfDate: 0, unavailable: 0 },
      { pool: 'worker', type: 'worker', machines: 3, outOfDate: 1, unavailable: 2 },
      { pool: 'gpu', type: 'worker', machines: 0, outOfDate: 0, unavailable: 0 },
    ])
  })
})

describe('the nodes that start while others are running', () => {
  const running = (...names: string[]) =>
    names.map((name) => ({
      machineId: `id-${name}`,
      node: name,
      pool: name.startsWith('a') ? 'a' : 'worker',
      isDraining: false,
    }))
  const twoPools = ['a', 'b'].map((name) => aPool(name, { settings: LARGE, maxUnavailable: { count: 3 } }))
  const both = [...several(4, aWorker, 'a', { pool: 'a' }), ...several(4, aWorker, 'b', { pool: 'b' })]
  const facts = (members: readonly Member[], overrides: Partial<RolloutFacts> = {}): RolloutFacts =>
    someFacts(members, {
      pools: [aPool('worker', { settings: LARGE, maxUnavailable: { count: 3 } })],
      ...overrides,
    })

  it.each<[string, RolloutFacts, string]>([
    [
      'as many as there are free slots',
      facts(several(6, aWorker, 'w'), { running: running('w-1') }),
      'w-2 roll, w-3 roll',
    ],
    [
      'none while all slots are in use',
      facts(several(6, aWorker, 'w'), { running: running('w-1', 'w-2', 'w-3') }),
      'full until oneEnds',
    ],
    [
      'none of the next pool before all nodes of this pool have ended',
      facts(both, { pools: twoPools, running: running('a-1', 'a-2', 'a-3', 'a-4') }),
      'full until allEnd',
    ],
    [
      'none if another node needs recovery',
      facts([...several(3, aWorker, 'w'), aWorker('w-4', stopped())], { running: running('w-1') }),
      'full until allEnd',
    ],
    [
      'none if no node is left',
      facts([aWorker('w-1'), ...several(3, aWorker, 'x', upToDate)], { running: running('w-1') }),
      'full until allEnd',
    ],
    [
      'other nodes if the next node waits for a disruption budget',
      facts(several(6, aWorker, 'w'), { running: running('w-1', 'w-2'), postponed: new Set(['id-w-3']) }),
      'w-4 roll',
    ],
    [
      'none if only one node may be unavailable and one is running',
      facts(several(3, aWorker, 'w'), {
        pools: [aPool('worker', { settings: LARGE })],
        running: running('w-1'),
      }),
      'full until oneEnds',
    ],
  ])('CKS-09 are %s', (_, found, expected) => {
    expect(next(found)).toBe(expected)
  })
})
