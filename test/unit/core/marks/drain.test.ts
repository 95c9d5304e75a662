import { describe, expect, it } from 'vitest'
import {
  closeChange,
  type DrainEnd,
  emptyChange,
  endChange,
  isLeftByRollout,
} from '../../../../src/core/marks/drain.ts'
import { DRAIN_MARK, drainMarkOf, filesLeftOn, isEmptied } from '../../../../src/core/model/drain-mark.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS, type NodeChange, type NodeRecord } from '../../../../src/core/model/node.ts'
import { readNode } from '../../../../src/providers/kubernetes/nodes/node-record.ts'
import { ACTED, aNode, anAttempt, CORDONED_BY_US, FAILED, someMarks } from '../../../support/builders.ts'

const DISRUPT = 'karpenter.sh/do-not-disrupt'
const SCALE_DOWN = 'cluster-autoscaler.kubernetes.io/scale-down-disabled'

function after(node: NodeRecord, change: NodeChange | null): NodeRecord {
  const merged = Object.entries({ ...node.annotations, ...change?.annotations })
  const annotations = Object.fromEntries(merged.flatMap(([key, value]) => (value === null ? [] : [[key, value]])))
  return { ...node, annotations, unschedulable: change?.unschedulable ?? node.unschedulable }
}

const closed = (node: NodeRecord, isMove = false): NodeRecord => after(node, closeChange(node, isMove, true))
const emptied = (node: NodeRecord): NodeRecord => after(node, emptyChange(node))
const ended = (node: NodeRecord, end: DrainEnd): NodeRecord => after(node, endChange(node, end))

const OPEN = aNode('w-1')
const FOREIGN = aNode('w-1', { unschedulable: true })
const DOUBTED = ended(emptied(closed(OPEN, true)), 'doubted')
const STOPPED = ended(emptied(closed(OPEN, true)), 'stopped')

it.each<[string, NodeRecord, DrainEnd, isCordoned: boolean, isProtected: boolean]>([
  ['a drain that is done leaves only the cordon', emptied(closed(OPEN)), 'done', true, false],
  ['a stop keeps an emptied node', emptied(closed(OPEN)), 'stopped', true, false],
  ['a stop for a failing pod returns an emptied node', emptied(closed(OPEN)), 'reopened', false, false],
  ['a stop returns a node that is not empty', closed(OPEN), 'stopped', false, false],
  ['a stop keeps the cordon of another client', closed(FOREIGN), 'stopped', true, false],
  ['a second attempt still owns its cordon', closed(closed(OPEN)), 'stopped', false, false],
  ['a stop keeps the cordon of a failed rollout', { ...closed(OPEN), marks: FAILED }, 'stopped', true, false],
  ['an all-clear ends the protection', emptied(closed(OPEN, true)), 'done', true, false],
  ['a doubt keeps the protection', emptied(closed(OPEN, true)), 'doubted', true, true],
  ['a stopped move returns and protects an emptied node', emptied(closed(OPEN, true)), 'stopped', false, true],
  ['a stopped move keeps the cordon of another client', emptied(closed(FOREIGN, true)), 'stopped', true, true],
  ['a release after a doubt keeps the cordon', DOUBTED, 'forgotten', true, false],
  ['a release after a stopped move ends the protection', STOPPED, 'forgotten', false, false],
  ['a release keeps a cordon from after the stop', { ...STOPPED, unschedulable: true }, 'forgotten', true, false],
  ['a release returns the node of a terminated move', emptied(closed(OPEN, true)), 'forgotten', false, false],
  ['the stop of a repeated move returns the node', closed(DOUBTED, true), 'stopped', false, true],
  ['the all-clear of a repeated move ends the protection', emptied(closed(STOPPED, true)), 'done', true, false],
])('%s', (_, node, end, isCordoned, isProtected) => {
  const { unschedulable, annotations } = ended(node, end)

  expect(unschedulable).toBe(isCordoned)
  expect(annotations).toEqual(
    isProtected ? { [DISRUPT]: 'true', [SCALE_DOWN]: 'true', [DRAIN_MARK]: expect.any(String) } : {},
  )
})

it('restores the annotations that a node had against scale-down', () => {
  const annotations = { [DISRUPT]: 'false', [SCALE_DOWN]: 'true' }
  const node = emptied(closed(aNode('w-1', { annotations })))

  expect(node.annotations).toMatchObject({ [DISRUPT]: 'true', [SCALE_DOWN]: 'true' })
  expect(ended(node, 'done').annotations).toEqual(annotations)
})

it('returns an emptied node to its load balancers, and keeps its cordon', () => {
  const added = { labels: { [EXCLUDE_FROM_LOAD_BALANCERS]: null }, annotations: {} }
  const marks = someMarks({ bootId: 'b1', attempt: anAttempt({ added }) })

  const change = emptyChange({ ...closed(OPEN), marks, labels: { [EXCLUDE_FROM_LOAD_BALANCERS]: '' } })

  expect([change.labels, change.unschedulable]).toEqual([added.labels, undefined])
})

it('cordons a node again only if another client has uncordoned it', () => {
  const node = emptied(closed(OPEN))
  const uncordoned = { ...node, unschedulable: false }

  expect([isEmptied(node), closeChange(node, false, false)]).toEqual([true, null])
  expect(isEmptied(uncordoned)).toBe(false)
  expect(drainMarkOf(after(uncordoned, closeChange(uncordoned, false, false)))).toMatchObject({ state: 'closed' })
})

it('does not change a node without the mark', () => {
  expect(endChange(FOREIGN, 'forgotten')).toBeNull()
})

it.each(['', '{', 'null', '7', '{"state":"x","ownsCordon":"true","priors":{"other":null}}'])(
  'removes only the damaged mark %j',
  (text) => {
    const node = aNode('w-1', { unschedulable: true, annotations: { [DRAIN_MARK]: text, other: 'a' } })

    expect(endChange(node, 'forgotten')).toEqual({ annotations: { [DRAIN_MARK]: null } })
  },
)

it.each<[string, NodeRecord, boolean]>([
  ['a plain node', OPEN, false],
  ['a node in the turn of a drain', { ...closed(OPEN), marks: CORDONED_BY_US }, false],
  ['a node that a rollout has cordoned', { ...FOREIGN, marks: CORDONED_BY_US }, true],
  ['an old node of a move that a rollout has cordoned since', { ...STOPPED, marks: CORDONED_BY_US }, true],
  ['a selected node whose machine was stopped', { ...closed(OPEN), marks: ACTED }, true],
])('tells whether a rollout has left %s', (_, node, expected) => {
  expect(isLeftByRollout(node)).toBe(expected)
})

describe('the files that a move has left on an old node', () => {
  const moved = emptied(after(OPEN, closeChange(OPEN, true, true, ['shop/web'])))
  const annotations = { [DRAIN_MARK]: '{"state":"open","isMove":true,"files":["shop/web"]}' }
  const ofRelease = readNode({ metadata: { name: 'w-1', annotations } })

  it.each<[string, NodeRecord]>([
    ['a repeated move', emptied(closed(ended(moved, 'doubted'), true))],
    ['a stop and a release', ended(ended(moved, 'stopped'), 'forgotten')],
    ['a stop and a plain drain', ended(emptied(closed(ended(moved, 'stopped'))), 'done')],
    ['a plain drain after a move of 0.13.0', ended(emptied(closed(ofRelease)), 'done')],
  ])('are still known after %s', (_, node) => {
    expect(filesLeftOn(node)).toEqual(['shop/web'])
  })

  it('are forgotten after an all-clear, or a release after the doubt', () => {
    expect([ended(moved, 'done'), ended(ended(moved, 'doubted'), 'forgotten')].map(filesLeftOn)).toEqual([[], []])
  })
})
