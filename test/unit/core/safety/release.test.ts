import { describe, expect, it } from 'vitest'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { ClusterRecord } from '../../../../src/core/model/record.ts'
import {
  endRecord,
  isUnfinished,
  leftCordoned,
  type OutcomeToStore,
  releaseDecision,
  releaseDecisions,
} from '../../../../src/core/safety/release.ts'
import { ACTING, aMachine, aNode, anAttempt, aRecord, CORDONED_BY_US, someMarks } from '../../../support/builders.ts'

const GROUP = { wanted: 3, capacity: 4, writes: [], removing: [], machines: [] }

it.each<[string, Partial<ClusterRecord>, boolean]>([
  ['the record stays the same', {}, false],
  ['the state changes', { state: 'Updating' }, true],
  ['the last rollout may have left a spare machine', { groups: { workers: GROUP } }, true],
])('CKS-24, VMSS-08 noderoll release checks whether a cleanup is necessary: %s', (_, overrides, expected) => {
  const stored = aRecord({ state: 'Alert', ...overrides })
  expect(isUnfinished(stored, { ...stored, state: 'Alert' })).toBe(expected)
})

describe('noderoll release', () => {
  const acted = someMarks({ bootId: 'b1', attempt: anAttempt(), acting: ACTING })
  const nodes = [
    aNode('plain'),
    aNode('foreign', { unschedulable: true }),
    aNode('cordoned', { marks: CORDONED_BY_US, providerId: 'SIM://cordoned' }),
    aNode('acted', { marks: acted }),
    aNode('lost', { marks: CORDONED_BY_US }),
  ]
  const machines = ['plain', 'foreign', 'cordoned', 'acted'].map((name) => aMachine(name))

  it('CKS-21 examines only nodes with marks of noderoll, each with its own machine', () => {
    const decided = releaseDecisions(nodes, machines).map(({ node, decision }) => [node.name, decision.kind])

    expect(decided).toEqual([
      ['cordoned', 'giveBack'],
      ['acted', 'leave'],
      ['lost', 'leave'],
    ])
  })

  it('CKS-21 reports the nodes that stay cordoned, with the reason', () => {
    expect(leftCordoned(releaseDecisions(nodes, machines))).toEqual([
      {
        name: 'acted',
        pool: '',
        why: 'a rollout began to change its machine (stop), and the node has not restarted since',
      },
      { name: 'lost', pool: '', why: 'the provider does not list its machine' },
    ])
  })
})

describe('the cluster record at the end of a rollout', () => {
  const CAPACITY = { machines: 3, cpu: 12, memoryMiB: 1024 }
  const running: ClusterRecord = aRecord({
    cluster: 'prod',
    identity: 'uid-1',
    state: 'Updating',
    rollout: 'holder',
    pools: {},
    poolOrder: ['worker'],
    lastError: 'the time before last',
    before: { rollout: 'holder', state: 'Alert', pools: {}, poolOrder: [], lastError: 'older' },
  })

  it.each<[string, string[], 'Running' | 'Alert']>([
    ['Running if the cluster is healthy', [], 'Running'],
    ['Alert if the cluster is not healthy', ['node w-1 is not ready'], 'Alert'],
  ])('CKS-21 has a new capacity, no holder and the state %s', (_, unhealthy, state) => {
    expect(endRecord(running, unhealthy, CAPACITY, null)).toEqual({
      ...running,
      state,
      capacity: CAPACITY,
      rollout: null,
      before: null,
    })
  })

  it.each<[string, OutcomeToStore | null, string | null]>([
    ['set to the reason why the rollout stopped', { lastError: 'drain of w-1', clearLastError: false }, 'drain of w-1'],
    [
      'set to the skipped nodes, even if all others succeeded',
      { lastError: 'skipped: w-1', clearLastError: true },
      'skipped: w-1',
    ],
    ['cleared by a rollout without failed or skipped nodes', { lastError: null, clearLastError: true }, null],
    ['kept if the rollout has nothing to report', { lastError: null, clearLastError: false }, 'the time before last'],
    ['kept by releaseCluster, which does not roll nodes', null, 'the time before last'],
  ])('CKS-21 lastError is %s', (_, ending, expected) => {
    expect(endRecord(running, [], CAPACITY, ending).lastError).toBe(expected)
  })

  it('CKS-21 does not change if the end is recorded twice', () => {
    const ending = { lastError: 'drain of w-1', clearLastError: false }
    const once = endRecord(running, ['node w-1 is not ready'], CAPACITY, ending)

    expect(endRecord(once, ['node w-1 is not ready'], CAPACITY, ending)).toEqual(once)
    expect(endRecord(once, ['node w-1 is not ready'], CAPACITY, null)).toEqual(once)
  })

  it('CKS-21 keeps the previous capacity if the machines cannot be counted', () => {
    expect(endRecord({ ...running, capacity: CAPACITY }, [], null, null).capacity).toEqual(CAPACITY)
  })
})

it('keeps the measured times of the pools that a rollout has not changed', () => {
  const outcome = { lastError: null, clearLastError: false, nodeSeconds: { worker: 3 } }

  expect(endRecord(aRecord({ nodeSeconds: { gpu: 1, worker: 2 } }), [], null, outcome).nodeSeconds).toEqual({
    gpu: 1,
    worker: 3,
  })
})

it.each<[string, Partial<NodeRecord>]>([
  [
    'had no boot id, and was never stopped',
    { ready: 'notReady', marks: someMarks({ attempt: anAttempt({ bootId: null }) }) },
  ],
  ['has only the annotation of its boot id, and has restarted', { bootId: 'b2', marks: someMarks({ bootId: 'b1' }) }],
])('CKS-21 uncordons a node that %s', (_, node) => {
  expect(releaseDecision(aNode('w-1', node), aMachine('w-1')).kind).toBe('giveBack')
})
