import { expect, it } from 'vitest'
import { adopt, mayBeDone } from '../../../../src/core/marks/acting.ts'
import { type Marks, NO_MARKS } from '../../../../src/core/model/marks.ts'
import { ACTED, aJob, aNode, anAttempt, CORDONED_BY_US, someMarks } from '../../../support/builders.ts'
import { changedBy } from './changed.ts'

it('CKS-24 a new run takes over the mark of the run before the workflow reset, and changes nothing else', () => {
  const node = aNode('w-1', { unschedulable: true, marks: CORDONED_BY_US })

  const next = adopt(node, aJob(), 'run-2')

  const marks = { ...CORDONED_BY_US, attempt: anAttempt({ run: 'run-2' }) }
  expect(changedBy(node, next)).toEqual({ ...node, marks })
  expect(adopt({ ...node, marks }, aJob(), 'run-2')).toEqual({ kind: 'nothing' })
})

it.each<[string, Marks]>([
  ['another batch has written its annotations', someMarks({ attempt: anAttempt({ token: 'token-2' }) })],
  ['another client removed its annotations', NO_MARKS],
])('CKS-24 a new run does not take over a node: %s', (_, marks) => {
  expect(adopt(aNode('w-1', { marks }), aJob(), 'run-2')).toMatchObject({
    kind: 'refused',
    why: expect.stringContaining('noderoll.io/attempt of node w-1'),
  })
})

it.each<[string, string | null, Marks, boolean]>([
  ['it rebooted after noderoll began the change', 'b2', ACTED, true],
  ['it rebooted and has no marks', 'b2', NO_MARKS, true],
  ['it rebooted before noderoll began the change', 'b2', CORDONED_BY_US, false],
  ['it has not rebooted', 'b1', ACTED, false],
  ['its boot id is unknown', null, ACTED, false],
])('CKS-24 decides whether a node was done before a workflow reset: %s', (_, bootId, marks, expected) => {
  expect(mayBeDone(aNode('w-1', { bootId, marks }), aJob())).toBe(expected)
})
