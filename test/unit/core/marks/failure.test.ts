import { describe, expect, it } from 'vitest'
import { markFailed } from '../../../../src/core/marks/outcome.ts'
import type { Baseline } from '../../../../src/core/model/batch.ts'
import { type Marks, NO_MARKS } from '../../../../src/core/model/marks.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import {
  ACTED,
  aJob,
  aNode,
  anAttempt,
  CORDONED_BY_OTHERS,
  FAILED,
  FAILURE,
  someMarks,
} from '../../../support/builders.ts'
import { changedBy } from './changed.ts'

const { step, reason, machine, at, rollout } = FAILURE
const FAILED_STEP = { step, reason, machine }
const OURS = { rollout, at, run: anAttempt().run }
const ADDED = { labels: { a: null }, annotations: {} }

describe('the annotation noderoll.io/failure', () => {
  it.each<[string, Partial<NodeRecord>, Partial<Baseline>, Partial<Marks>]>([
    ['K2 the change of the node failed', { unschedulable: true, marks: ACTED }, {}, FAILED],
    ['K2 an administrator uncordoned the node', { marks: CORDONED_BY_OTHERS }, {}, { bootId: 'b1', failure: FAILURE }],
    [
      'B11 the Node object was replaced',
      { uid: 'new' },
      { added: ADDED },
      {
        bootId: 'b1',
        attempt: expect.objectContaining({ uid: 'new', added: { labels: {}, annotations: {} } }),
      },
    ],
    [
      'another client removed all marks of the same Node object',
      { unschedulable: true },
      { added: ADDED },
      { bootId: 'b1', attempt: expect.objectContaining({ added: ADDED }) },
    ],
    [
      'B14 another client had cordoned the node before the rollout and removed all marks',
      { unschedulable: true },
      { cordonedByOthers: true },
      { bootId: null, failure: FAILURE },
    ],
  ])('is written on a cordoned node: %s', (_, overrides, baseline, marks) => {
    const node = aNode('w-1', { marks: NO_MARKS, ...overrides })

    const after = changedBy(node, markFailed(node, aJob({}, baseline), FAILED_STEP, OURS))

    expect(after).toMatchObject({ unschedulable: true, marks: { ...marks, failure: FAILURE } })
  })

  it.each<[string, Partial<NodeRecord>, object]>([
    ['an earlier attempt has written it', { unschedulable: true, marks: FAILED }, { kind: 'nothing' }],
    [
      'the node belongs to another rollout now',
      { marks: someMarks({ attempt: anAttempt({ token: 'token-2' }) }) },
      { kind: 'nothing' },
    ],
    [
      'B11 the node runs on another machine',
      { providerId: 'sim://w-9', marks: ACTED },
      { kind: 'refused', why: expect.stringContaining('sim://w-9') },
    ],
  ])('is not written: %s', (_, overrides, expected) => {
    expect(markFailed(aNode('w-1', overrides), aJob(), FAILED_STEP, OURS)).toEqual(expected)
  })

  it('is short enough to be read again, however long the reason is', () => {
    const node = aNode('w-1', { unschedulable: true, marks: ACTED })
    const long = { ...FAILED_STEP, reason: 'x'.repeat(10_000) }

    const { marks } = changedBy(node, markFailed(node, aJob(), long, OURS))

    expect(marks).toMatchObject({ failure: { reason: 'x'.repeat(600) }, unreadable: [] })
  })
})
