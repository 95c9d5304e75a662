import { describe, expect, it } from 'vitest'
import { isInProgress, removeActing, writeActing } from '../../../../src/core/marks/acting.ts'
import type { How } from '../../../../src/core/model/batch.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import {
  ACTED,
  ACTING,
  aJob,
  aNode,
  anAttempt,
  CORDONED_BY_US,
  FAILED,
  QUARANTINE,
  someMarks,
} from '../../../support/builders.ts'
import { changedBy } from './changed.ts'

const { rollout, token } = anAttempt()
const OURS = { rollout, at: '2026-01-02T03:05:00Z' }
const CORDONED = { unschedulable: true, marks: CORDONED_BY_US }

describe('the annotation noderoll.io/acting', () => {
  it.each<[string, Partial<NodeRecord>, How, boolean, object]>([
    ['CKS-15 a drained node', CORDONED, 'roll', true, { ...CORDONED_BY_US, acting: ACTING }],
    [
      'CKS-17 a node whose machine is already off, even if it was uncordoned',
      { ...CORDONED, unschedulable: false },
      'roll',
      false,
      { acting: ACTING },
    ],
    [
      'K1 a node that was in quarantine and is drained now',
      { ...CORDONED, marks: { ...CORDONED_BY_US, quarantine: QUARANTINE } },
      'roll',
      true,
      { acting: ACTING, quarantine: null },
    ],
    [
      'CKS-21 a node that an earlier rollout had marked before its last restart',
      { ...CORDONED, bootId: 'b2' },
      'start',
      true,
      { bootId: 'b2', attempt: anAttempt({ bootId: 'b2' }), acting: ACTING },
    ],
  ])('is written right before the stop: %s', (_, overrides, how, isDrained, marks) => {
    const node = aNode('w-1', overrides)

    expect(changedBy(node, writeActing(node, aJob({ how }), OURS, isDrained)).marks).toMatchObject(marks)
  })

  it.each<[string, Partial<NodeRecord>, object]>([
    ['CKS-24 an earlier attempt has written it', { ...CORDONED, marks: ACTED }, { kind: 'nothing' }],
    [
      'B03 another client uncordoned the node after its drain',
      { ...CORDONED, unschedulable: false },
      { kind: 'notDrained', why: 'node w-1 was uncordoned after its drain' },
    ],
    [
      'K1 the node rebooted after it was cordoned',
      { ...CORDONED, bootId: 'b2' },
      { kind: 'refused', why: expect.stringContaining('node w-1 rebooted after noderoll cordoned it') },
    ],
    [
      'K1 another client removed the attempt mark',
      { ...CORDONED, marks: someMarks({ bootId: 'b1' }) },
      { kind: 'refused', why: expect.stringContaining('noderoll.io/attempt of node w-1') },
    ],
    [
      'B11 the node runs on another machine',
      { ...CORDONED, providerId: 'sim://w-9' },
      { kind: 'refused', why: expect.stringContaining('node w-1 runs on sim://w-9 now') },
    ],
  ])('is not written: %s', (_, overrides, expected) => {
    expect(writeActing(aNode('w-1', overrides), aJob(), OURS, true)).toEqual(expected)
  })

  it('K1 is removed if the provider refused the stop, but only by the batch that wrote it', () => {
    const node = aNode('w-1', { ...CORDONED, marks: ACTED })

    expect(changedBy(node, removeActing(node, token))).toEqual(aNode('w-1', CORDONED))
    expect(removeActing(node, 'token-2')).toEqual({ kind: 'nothing' })
  })
})

describe('the machines that a rollout finishes after an upgrade', () => {
  it.each<[string, NodeRecord | null, string, boolean]>([
    ['include one that it has stopped', aNode('w-1', { marks: ACTED }), rollout, true],
    ['omit one whose node has failed', aNode('w-1', { marks: FAILED }), rollout, false],
    ['omit one whose node is only cordoned', aNode('w-1', CORDONED), rollout, false],
    ['omit one that another rollout has stopped', aNode('w-1', { marks: ACTED }), `${rollout}-later`, false],
    ['omit one without a node', null, rollout, false],
  ])('%s', (_, node, holder, expected) => {
    expect(isInProgress(node, holder)).toBe(expected)
  })
})
