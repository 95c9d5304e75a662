import { describe, expect, it } from 'vitest'
import { ADDED_ANNOTATIONS } from '../../../../src/core/marks/additions.ts'
import { cordon, cordonAgain } from '../../../../src/core/marks/cordon.ts'
import { undo } from '../../../../src/core/marks/undo.ts'
import type { How } from '../../../../src/core/model/batch.ts'
import type { Machine } from '../../../../src/core/model/machine.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS, type NodeRecord } from '../../../../src/core/model/node.ts'
import {
  aJob,
  aMachine,
  aNode,
  anAttempt,
  CORDONED_BY_OTHERS,
  CORDONED_BY_US,
  someMarks,
} from '../../../support/builders.ts'
import { NOTHING_RUNS } from '../../../support/offers.ts'
import { changedBy } from './changed.ts'

const { rollout, run, token, at } = anAttempt()
const OURS = { rollout, run, token, at }
const OF_ANOTHER = someMarks({ bootId: 'b0', attempt: anAttempt({ token: 'token-0', bootId: 'b0' }) })

interface Situation {
  readonly node?: Partial<NodeRecord>
  readonly machine?: Partial<Machine>
  readonly how?: How
}

function cordonOf({ node, machine, how = 'roll' }: Situation) {
  return cordon(aNode('w-1', node), aMachine('w-1', machine), aJob({ how }).node, OURS, NOTHING_RUNS)
}

describe('cordoning a node of a batch', () => {
  it.each<[string, Situation, Partial<NodeRecord['marks']>, object]>([
    [
      'CKS-15 records the boot id if noderoll cordons the node',
      {},
      { bootId: 'b1', attempt: expect.objectContaining({ bootId: 'b1', foundMarked: false }) },
      { bootId: 'b1', cordonedByOthers: false, foundMarked: false, expectNewBoot: true },
    ],
    [
      'B14 records no boot id if another client had cordoned the node',
      { node: { unschedulable: true } },
      { bootId: null, attempt: expect.objectContaining({ bootId: 'b1' }) },
      { bootId: 'b1', cordonedByOthers: true },
    ],
    [
      'CKS-21 keeps the boot id that an earlier rollout recorded',
      { node: { unschedulable: true, marks: OF_ANOTHER } },
      { bootId: 'b0', attempt: expect.objectContaining({ token, bootId: 'b0', foundMarked: true }) },
      { bootId: 'b1', cordonedByOthers: false, foundMarked: true },
    ],
    [
      'CKS-24 continues with its own marks after a workflow reset',
      {
        node: {
          unschedulable: true,
          marks: someMarks({ bootId: 'b1', attempt: anAttempt({ run: 'run-0' }) }),
        },
      },
      { bootId: 'b1', attempt: expect.objectContaining({ run, foundMarked: false }) },
      { foundMarked: false },
    ],
    [
      'CKS-11 accepts a stopped machine whose node has no boot id',
      { how: 'start', node: { bootId: null }, machine: { power: 'stopped' } },
      { bootId: 'none', attempt: expect.objectContaining({ bootId: null }) },
      { bootId: null, expectNewBoot: true },
    ],
    [
      'CKS-22 expects no restart of a node that it only returns to service',
      { how: 'return', node: { unschedulable: true, marks: OF_ANOTHER, bootId: 'b0' } },
      { bootId: 'b0' },
      { bootId: 'b0', expectNewBoot: false },
    ],
  ])('%s', (_, situation, marks, baseline) => {
    const next = cordonOf(situation)

    expect(next).toMatchObject({ kind: 'change', baseline })
    const after = changedBy(aNode('w-1', situation.node), next)
    expect(after).toMatchObject({ unschedulable: true, marks })
  })

  it.each<[string, Situation, object]>([
    [
      'CKS-24 an earlier attempt of this run has cordoned it',
      { node: { unschedulable: true, marks: CORDONED_BY_US } },
      { kind: 'cordoned', baseline: { bootId: 'b1', cordonedByOthers: false, foundMarked: false } },
    ],
    ['CKS-24 its machine is up to date', { machine: { offering: 'large' } }, { kind: 'upToDate' }],
    [
      'B11 it runs on another machine',
      { node: { providerId: 'sim://w-9' } },
      { kind: 'refused', why: expect.stringContaining('node w-1 runs on sim://w-9 now, not on sim://w-1') },
    ],
    [
      'B10 it has no boot id that could prove a restart',
      { node: { bootId: null } },
      { kind: 'refused', why: expect.stringContaining('the boot id of node w-1 is missing') },
    ],
  ])('does not change a node: %s', (_, situation, expected) => {
    const next = cordonOf(situation)

    expect(next).toMatchObject(expected)
    expect(next).not.toHaveProperty('change')
  })

  it('CKS-22 changes a node that an earlier rollout has marked, even if its machine is up to date', () => {
    const next = cordonOf({
      machine: { offering: 'large' },
      node: { unschedulable: true, marks: OF_ANOTHER },
    })

    expect(next).toMatchObject({ kind: 'change', baseline: { foundMarked: true } })
  })

  it.each<[How, boolean]>([
    ['roll', true],
    ['start', true],
    ['return', false],
  ])(
    'CKS-15 excludes a node from autoscaling if it goes down, and from load balancers if it is down: %s',
    (how, excluded) => {
      const { labels, annotations } = changedBy(aNode('w-1'), cordonOf({ how }))

      expect(EXCLUDE_FROM_LOAD_BALANCERS in labels).toBe(how === 'start')
      expect(Object.keys(annotations)).toEqual(excluded ? ADDED_ANNOTATIONS : [])
    },
  )

  it.each<[string, Partial<NodeRecord>]>([
    ['it was in service', {}],
    ['B14 another client had cordoned it', { unschedulable: true }],
    ['another client had protected it from scale-down', { annotations: { [ADDED_ANNOTATIONS[0] ?? '']: 'false' } }],
    ['it was excluded from load balancers', { labels: { [EXCLUDE_FROM_LOAD_BALANCERS]: 'always' } }],
  ])('K1 can be undone completely: %s', (_, overrides) => {
    const found = aNode('w-1', overrides)
    const next = cordonOf({ node: overrides })
    const cordoned = changedBy(found, next)

    const undone = undo(cordoned, aJob())

    expect(cordoned).not.toEqual(found)
    expect(undone.kind).toBe('restored')
    expect(changedBy(cordoned, { kind: 'change', change: undone.change ?? {} })).toEqual(found)
  })
})

describe('a node that another client uncordoned', () => {
  it('B03 is cordoned again, and noderoll then removes this cordon itself', () => {
    const open = aNode('w-1', { marks: CORDONED_BY_OTHERS })

    expect(changedBy(open, cordonAgain(open, token))).toMatchObject({
      unschedulable: true,
      marks: { bootId: 'b1' },
    })
  })

  it.each<[string, NodeRecord]>([
    ['it is still cordoned', aNode('w-1', { unschedulable: true, marks: CORDONED_BY_US })],
    ['it belongs to another rollout', aNode('w-1', { marks: OF_ANOTHER })],
    ['it has no marks', aNode('w-1')],
  ])('is not changed: %s', (_, node) => {
    expect(cordonAgain(node, token)).toEqual({ kind: 'nothing' })
  })
})
