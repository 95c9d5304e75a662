import { describe, expect, it } from 'vitest'
import { nextBatch } from '../../../../src/core/choice/next-batch.ts'
import type { RolloutFacts } from '../../../../src/core/choice/work.ts'
import { type Position, START_POSITION } from '../../../../src/core/model/batch.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import { NO_SETTINGS } from '../../../../src/core/model/pool.ts'
import {
  aControl,
  aNode,
  anEtcd,
  aWorker,
  CORDONED_BY_US,
  QUARANTINE,
  several,
  someFacts,
} from '../../../support/builders.ts'
import { cordonedByUs, next, skips, stopped, upToDate } from './next-batch-words.ts'

describe('a node type that cannot lose a node', () => {
  const only =
    'noderoll must not stop the only control-plane node; set acceptApiDowntime: true to accept that the Kubernetes API is down meanwhile'

  it.each<[string, Member[], string, string[]]>([
    [
      'the only control node is skipped, and the workers are rolled',
      [aControl('cp-1'), aWorker('w-1')],
      'w-1 roll',
      [`cp-1: ${only}`],
    ],
    [
      'two etcd members are skipped, and the workers are rolled',
      [...several(2, anEtcd, 'e'), aWorker('w-1')],
      'w-1 roll',
      ['e-1', 'e-2'].map((name) => `${name}: noderoll must not stop an etcd member, because the cluster has only 2`),
    ],
    [
      'a stopped control node is started, because this stops no other node',
      [aControl('cp-1', stopped()), aWorker('w-1')],
      'recovery cp-1 start',
      [],
    ],
    [
      'a cordoned control node that is up to date returns to service',
      [aControl('cp-1', { ...upToDate, ...cordonedByUs })],
      'recovery cp-1 return',
      [],
    ],
    [
      'a running control node that an earlier rollout cordoned is skipped',
      [aControl('cp-1', cordonedByUs), aWorker('w-1')],
      'w-1 roll',
      [`cp-1: ${only}`],
    ],
    [
      'a control node that is up to date is not reported as skipped',
      [aControl('cp-1', upToDate), aWorker('w-1')],
      'w-1 roll',
      [],
    ],
  ])('CKS-14 keeps its running nodes: %s', (_, members, expected, skipped) => {
    expect(next(someFacts(members))).toBe(expected)
    expect(skips(someFacts(members))).toEqual(skipped)
  })

  it('CKS-14 also counts control nodes that are in no pool', () => {
    const outsiders = ['o-1', 'o-2'].map((name) => aNode(name, { controlPlane: true }))

    expect(next(someFacts([aControl('cp-1')], { outsiders }))).toBe('cp-1 roll')
  })
})

describe('a pool whose stored settings cannot be applied', () => {
  const skippedPools = { worker: 'pool worker: stored root disk would shrink' }

  it('CKS-04 is skipped with a reason for each node, and the next pool is rolled', () => {
    const members = [aWorker('w-1'), aWorker('x-1', { pool: 'other' })]
    const facts = someFacts(members, { skippedPools })

    expect(next(facts)).toBe('x-1 roll')
    expect(skips(facts)).toEqual(['w-1: pool worker: stored root disk would shrink'])
  })

  it('CKS-04 has its stopped machines started with their current settings', () => {
    const answer = nextBatch(someFacts([aWorker('w-1', stopped())], { skippedPools }), START_POSITION)

    expect(answer.kind === 'batch' && answer.batch.nodes[0]).toMatchObject({
      how: 'start',
      wants: NO_SETTINGS,
    })
  })

  it('CKS-04 has its cordoned nodes returned to service without a restart', () => {
    const facts = someFacts([aWorker('w-1', cordonedByUs)], { skippedPools })

    expect(next(facts)).toBe('recovery w-1 return')
  })

  it('CKS-06 still reports how many of its nodes are out of date', () => {
    const facts = someFacts([aWorker('w-1')], { skippedPools })

    expect(nextBatch(facts, START_POSITION).view.counts).toEqual([
      { pool: 'worker', type: 'worker', machines: 1, outOfDate: 1, unavailable: 0 },
    ])
  })
})

describe('nodes in quarantine', () => {
  const marks = { ...CORDONED_BY_US, quarantine: QUARANTINE }
  const quarantined = (name: string, machine = {}) => aWorker(name, { node: { unschedulable: true, marks }, machine })
  const ours = { holder: QUARANTINE.rollout }
  const start = { maxUnavailable: {} }

  function answer(facts: RolloutFacts, position: Position = start): string {
    const found = nextBatch(facts, position)
    if (found.kind !== 'batch') return found.kind
    const { nodes, again, recovery } = found.batch
    return `${nodes.map((node) => `${node.node} ${node.how}`).join(', ')}${again ? ' again' : recovery ? ' recovery' : ''}`
  }

  it.each<[string, RolloutFacts, Position, string]>([
    [
      'from an earlier rollout: recovered before all other nodes',
      someFacts([aWorker('w-1'), quarantined('w-2')]),
      start,
      'w-2 roll recovery',
    ],
    [
      'from this rollout: retried after all other nodes',
      someFacts([aWorker('w-3'), aWorker('w-1'), quarantined('w-2')], ours),
      start,
      'w-1 roll',
    ],
    [
      'from this rollout: retried when no other node is left',
      someFacts([quarantined('w-2')], ours),
      start,
      'w-2 roll again',
    ],
    [
      'from this rollout: not retried twice',
      someFacts([quarantined('w-2')], ours),
      { ...start, retried: ['id-w-2'] },
      'done',
    ],
    [
      'from this rollout: each node is retried once',
      someFacts([quarantined('w-1'), quarantined('w-2')], ours),
      { ...start, retried: ['id-w-1'] },
      'w-2 roll again',
    ],
    [
      'from this rollout: one at a time, because the cordoned nodes count as unavailable',
      someFacts(several(4, quarantined, 'w'), ours),
      { ...start, maxUnavailable: { worker: { count: 2 } } },
      'w-1 roll again',
    ],
    [
      'stopped by another client: started like any other node',
      someFacts([aWorker('w-1'), quarantined('w-2', { power: 'stopped' })], ours),
      start,
      'w-2 start recovery',
    ],
    [
      'no longer out of date: returned to service',
      someFacts([aWorker('w-1'), quarantined('w-2', { offering: 'large' })], ours),
      start,
      'w-2 return recovery',
    ],
  ])('CKS-11 are recovered or retried: %s', (_, facts, position, expected) => {
    expect(answer(facts, position)).toBe(expected)
  })

  it('CKS-11 are reported with every batch, and at the end if they remain', () => {
    const facts = someFacts([aWorker('w-1'), quarantined('w-2')], ours)
    const named = [
      { name: 'w-2', pool: 'worker', why: 'in quarantine (since 2026-01-02T03:07:00Z): its pods did not go' },
    ]

    expect(nextBatch(facts, start).view.quarantined).toEqual(named)
    expect(nextBatch(someFacts([quarantined('w-2')], ours), { ...start, retried: ['id-w-2'] })).toMatchObject({
      kind: 'done',
      blocked: named,
    })
  })
})
