import { describe, expect, it } from 'vitest'
import { ADDED_ANNOTATIONS } from '../../../../src/core/marks/additions.ts'
import { keepCordoned, returnToService } from '../../../../src/core/marks/outcome.ts'
import type { Baseline, How } from '../../../../src/core/model/batch.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS, type NodeRecord } from '../../../../src/core/model/node.ts'
import {
  ACTED,
  aJob,
  aNode,
  anAttempt,
  CORDONED_BY_OTHERS,
  CORDONED_BY_US,
  someMarks,
} from '../../../support/builders.ts'
import { changedBy } from './changed.ts'

const { rollout, run, at } = anAttempt()
const OURS = { rollout, run, at }
const OF_ANOTHER = someMarks({ bootId: 'b1', attempt: anAttempt({ token: 'token-2' }) })

describe('a node that is not verified yet', () => {
  it.each<[string, Partial<NodeRecord>, Partial<Baseline>, string | null]>([
    ['B11 its Node object was replaced', { uid: 'new' }, {}, 'b1'],
    [
      'B11, B14 its Node object was replaced, and another client had cordoned the old one',
      { uid: 'new' },
      { cordonedByOthers: true },
      null,
    ],
    ['B03 an administrator uncordoned it', { marks: CORDONED_BY_OTHERS }, {}, 'b1'],
    ['another client removed its attempt mark', { marks: someMarks({ bootId: 'b1' }) }, {}, 'b1'],
  ])('is cordoned and marked again: %s', (_, overrides, baseline, bootId) => {
    const node = aNode('w-1', overrides)

    const after = changedBy(node, keepCordoned(node, aJob({}, baseline), OURS))

    expect(after).toMatchObject({
      unschedulable: true,
      marks: { bootId, attempt: { token: anAttempt().token, bootId: 'b1' } },
    })
  })

  it('B11 is excluded from load balancers and autoscaling again if its Node object was replaced', () => {
    const node = aNode('w-1', { uid: 'new' })

    const { labels, annotations } = changedBy(node, keepCordoned(node, aJob(), OURS))

    expect(labels).toHaveProperty([EXCLUDE_FROM_LOAD_BALANCERS], '')
    expect(Object.keys(annotations)).toEqual(ADDED_ANNOTATIONS)
  })

  it.each([
    ['B11 is cordoned until it is verified', false, 'none'],
    ['B14 stays cordoned if another client had cordoned it', true, null],
  ])('that joined the cluster after its batch was planned %s', (_, unschedulable, bootId) => {
    const node = aNode('w-1', { unschedulable })
    const job = aJob({ node: null }, { uid: null, bootId: null })

    const during = changedBy(node, keepCordoned(node, job, OURS))
    const after = changedBy(during, returnToService(during, job, 'b1', []))

    expect(during).toMatchObject({ unschedulable: true, marks: { bootId, attempt: { bootId: null } } })
    expect(after).toEqual(node)
  })

  it.each<[string, Partial<NodeRecord>, How]>([
    ['it is still cordoned', { unschedulable: true, marks: ACTED }, 'roll'],
    ['CKS-23 it belongs to another rollout', { marks: OF_ANOTHER }, 'roll'],
    ['CKS-24 it returned to service before a workflow reset', {}, 'roll'],
    ['CKS-22 noderoll returned it to service without a restart', { marks: CORDONED_BY_US }, 'return'],
  ])('is not changed: %s', (_, overrides, how) => {
    expect(keepCordoned(aNode('w-1', overrides), aJob({ how }), OURS)).toEqual({ kind: 'nothing' })
  })
})

describe('a verified node', () => {
  const BACK = { bootId: 'b2', unschedulable: true, marks: ACTED }
  const TAINT = 'example.com/agent-not-ready:NoExecute'
  const SIZE = { cpu: 2, memoryMiB: 4096 }
  const BEFORE = { taints: [], node: SIZE, machine: SIZE }
  const verdict = (overrides: Partial<NodeRecord>, startupTaints: string[] = []) =>
    returnToService(aNode('w-1', overrides), aJob({}, { before: BEFORE }), 'b2', startupTaints)

  it.each<[string, Partial<NodeRecord>, boolean]>([
    ['K3 is uncordoned, and has no marks', BACK, false],
    ['K3, B14 stays cordoned if another client had cordoned it', { ...BACK, marks: CORDONED_BY_OTHERS }, true],
  ])('%s', (_, overrides, unschedulable) => {
    const node = aNode('w-1', overrides)

    expect(changedBy(node, verdict(overrides))).toEqual(aNode('w-1', { bootId: 'b2', unschedulable }))
  })

  it.each<[string, Partial<NodeRecord>, string]>([
    ['it is no longer ready', { ...BACK, ready: 'notReady' }, 'notReady'],
    ['it rebooted again', { ...BACK, bootId: 'b3' }, 'notReady'],
    ['CKS-18 it has a new taint', { ...BACK, taints: [TAINT] }, 'notReady'],
    ['CKS-23 it belongs to another rollout', { ...BACK, marks: OF_ANOTHER }, 'refused'],
    ['CKS-24 it returned to service before a workflow reset', { bootId: 'b2' }, 'nothing'],
  ])('is not changed: %s', (_, overrides, kind) => {
    expect(verdict(overrides).kind).toBe(kind)
  })

  it('CKS-18 may have the taints in verify.startupTaints', () => {
    expect(verdict({ ...BACK, taints: [TAINT] }, ['example.com/agent-not-ready']).kind).toBe('change')
  })
})
