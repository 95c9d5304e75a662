import { describe, expect, it } from 'vitest'
import { ADDED_ANNOTATIONS } from '../../../../src/core/marks/additions.ts'
import {
  actingAnnotation,
  attemptAnnotation,
  clearMarksChange,
  failureAnnotation,
  MARK_KEYS,
  ownCordonMark,
} from '../../../../src/core/marks/marks.ts'
import type { AttemptMark, Marks } from '../../../../src/core/model/marks.ts'
import { isMarked, NO_MARKS } from '../../../../src/core/model/marks.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS as EXCLUDE } from '../../../../src/core/model/node.ts'
import { parseMarks } from '../../../../src/providers/kubernetes/nodes/mark-data.ts'
import { aNode } from '../../../support/builders.ts'

const [SCALE_DOWN = '', DISRUPT = ''] = ADDED_ANNOTATIONS
/** The labels and annotations that noderoll sets on a node while it works on that node. */
const WORKED_ON = { labels: { [EXCLUDE]: '' }, annotations: { [SCALE_DOWN]: 'true', [DISRUPT]: 'true' } }
const BEFORE = { labels: { [EXCLUDE]: null }, annotations: { [SCALE_DOWN]: null, [DISRUPT]: 'false' } }

const ATTEMPT: AttemptMark = {
  rollout: 'server/default/cluster-rollout/prod/run-1',
  run: 'run-1',
  token: 'batch-3',
  at: '2026-01-02T03:04:05Z',
  bootId: 'b1',
  uid: 'u1',
  added: BEFORE,
}
const ACTING = { act: 'stop', at: '2026-01-02T03:05:00Z', rollout: 'r', token: 't' }
const FAILURE = {
  step: 'start',
  reason: 'no room',
  machine: 'stopped',
  at: '2026-01-02T03:06:00Z',
  rollout: 'r',
}

const QUARANTINE = { reason: 'its pods did not go', at: '2026-01-02T03:07:00Z', rollout: 'r' }

describe('the annotations of noderoll (marks) on a node', () => {
  it('are read as they were written', () => {
    const marks = parseMarks({
      'example.com/note': 'x',
      [MARK_KEYS.bootId]: 'b1',
      [MARK_KEYS.attempt]: attemptAnnotation(ATTEMPT),
      [MARK_KEYS.acting]: actingAnnotation(ACTING),
      [MARK_KEYS.failure]: failureAnnotation(FAILURE),
      [MARK_KEYS.quarantine]: JSON.stringify(QUARANTINE),
    })

    expect(marks).toEqual({
      bootId: 'b1',
      attempt: ATTEMPT,
      acting: ACTING,
      failure: FAILURE,
      quarantine: QUARANTINE,
      unreadable: [],
    })
  })

  it('include the earlier state of the node, and stay readable if that part is invalid', () => {
    const size = { cpu: 2, memoryMiB: null }
    const before = { taints: ['example.com/gpu:NoSchedule'], node: size, machine: size }
    const read = (mark: object) => parseMarks({ [MARK_KEYS.attempt]: JSON.stringify(mark) }).attempt

    expect(read({ ...ATTEMPT, before })).toEqual({ ...ATTEMPT, before })
    expect(read({ ...ATTEMPT, before: { ...before, node: { cpu: '2' } } })).toEqual(ATTEMPT)
    expect(attemptAnnotation({ ...ATTEMPT, before })).toContain(JSON.stringify(before))
  })

  it('are not confused with annotations of other tools', () => {
    expect(parseMarks({ 'kubeadm.alpha.kubernetes.io/cri-socket': '/run/crio.sock' })).toEqual(NO_MARKS)
  })

  it.each([
    ['not valid JSON', '{'],
    ['a list', '[]'],
    ['a number', '7'],
    ['null', 'null'],
    ['empty', ''],
    ['a missing field', '{"act":"stop","at":"2026-01-02T03:05:00Z"}'],
    ['a field of the wrong type', '{"act":1,"at":"x","rollout":"r"}'],
  ])('are listed as unreadable if the value is invalid (%s), and the node counts as marked', (_, text) => {
    const marks = parseMarks({ [MARK_KEYS.acting]: text })

    expect(marks).toEqual({ ...NO_MARKS, unreadable: [MARK_KEYS.acting] })
    expect(isMarked(marks)).toBe(true)
  })

  it.each([
    ['original values that are not text', { ...ATTEMPT, added: { labels: { a: 1 }, annotations: {} } }],
    ['no original values', { ...ATTEMPT, added: undefined }],
    ['original values in a list', { ...ATTEMPT, added: { labels: [], annotations: {} } }],
    ['no boot id field', { ...ATTEMPT, bootId: undefined }],
  ])('are unreadable for an attempt with %s, so noderoll does not guess what to restore', (_, attempt) => {
    expect(parseMarks({ [MARK_KEYS.attempt]: JSON.stringify(attempt) }).unreadable).toEqual([MARK_KEYS.attempt])
  })

  it('are unreadable if they are longer than noderoll ever writes them', () => {
    const text = failureAnnotation({ ...FAILURE, reason: 'x'.repeat(10_000) })

    expect(parseMarks({ [MARK_KEYS.failure]: text })).toEqual({
      ...NO_MARKS,
      unreadable: [MARK_KEYS.failure],
    })
    expect(parseMarks({ [MARK_KEYS.bootId]: text }).unreadable).toEqual([MARK_KEYS.bootId])
  })

  it('are unreadable if the boot id is empty', () => {
    expect(parseMarks({ [MARK_KEYS.bootId]: ' ' })).toEqual({ ...NO_MARKS, unreadable: [MARK_KEYS.bootId] })
  })

  it('may contain fields from a later version', () => {
    const text = JSON.stringify({ ...ACTING, operation: 'op-1' })

    expect(parseMarks({ [MARK_KEYS.acting]: text }).acting).toEqual(ACTING)
  })
})

describe('the annotation that records a cordon by noderoll', () => {
  it.each<[string, boolean, string | null, string | null, object]>([
    ['a schedulable node', false, null, 'b1', { [MARK_KEYS.bootId]: 'b1' }],
    ['a schedulable node without a boot id', false, null, null, { [MARK_KEYS.bootId]: 'none' }],
    ['a schedulable node that already has this annotation', false, 'b0', 'b1', {}],
    ['a node that another client has cordoned', true, null, 'b1', {}],
  ])('CKS-15 is written only if noderoll cordons the node: %s', (_, unschedulable, marked, bootId, expected) => {
    expect(ownCordonMark({ unschedulable, marks: { ...NO_MARKS, bootId: marked } }, bootId)).toEqual(expected)
  })
})

describe('removing the annotations of noderoll', () => {
  const marks: Marks = { ...NO_MARKS, bootId: 'b1', attempt: ATTEMPT }
  const noMarks = Object.fromEntries(Object.values(MARK_KEYS).map((key) => [key, null]))

  it('also restores previous values, and uncordons a node that noderoll cordoned', () => {
    expect(clearMarksChange(aNode('n', { marks, ...WORKED_ON }))).toEqual({
      unschedulable: false,
      labels: BEFORE.labels,
      annotations: { ...BEFORE.annotations, ...noMarks },
    })
  })

  it('CKS-15 leaves a node cordoned if noderoll did not cordon it', () => {
    const node = aNode('n', { marks: { ...marks, bootId: null } })

    expect(clearMarksChange(node)).not.toHaveProperty('unschedulable')
  })

  it('never restores such an annotation, even if it is listed as a previous value', () => {
    const odd: Marks = {
      ...NO_MARKS,
      attempt: { ...ATTEMPT, added: { labels: {}, annotations: { [MARK_KEYS.acting]: 'old' } } },
    }

    expect(clearMarksChange(aNode('n', { marks: odd })).annotations).toEqual(noMarks)
  })

  it('includes annotations that cannot be read', () => {
    const odd: Marks = { ...NO_MARKS, unreadable: [MARK_KEYS.attempt] }

    expect(clearMarksChange(aNode('n', { marks: odd }))).toEqual({
      labels: {},
      annotations: noMarks,
    })
  })
})
