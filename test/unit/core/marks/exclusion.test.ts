import { expect, it } from 'vitest'
import { isExcluded } from '../../../../src/core/drain/routes.ts'
import { writeActing } from '../../../../src/core/marks/acting.ts'
import { EXCLUDED, exclusionForBatch, exclusionForNotice } from '../../../../src/core/marks/exclusion.ts'
import { quarantine } from '../../../../src/core/marks/quarantine.ts'
import type { NoticeMark } from '../../../../src/core/model/marks.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS as LABEL, type NodeRecord } from '../../../../src/core/model/node.ts'
import { endNoticeChange } from '../../../../src/core/notices/notice-mark.ts'
import { aJob, aNode, anAttempt, someMarks } from '../../../support/builders.ts'
import { changedBy } from './changed.ts'

const added = { labels: { [LABEL]: null }, annotations: {} }
const attempt = anAttempt({ added })
const marks = someMarks({ attempt })
const noticeMark: NoticeMark = { notices: [{ id: 'e-1', type: 'Reboot' }], ownsCordon: true, taints: [], added }

it.each<[string, Partial<NodeRecord>, boolean, boolean]>([
  ['a rollout', { marks }, true, false],
  ['a notice', { noticeMark }, false, true],
  ['a rollout and a notice', { marks, noticeMark }, false, false],
  ['another client', { marks: someMarks({ attempt: anAttempt() }) }, false, false],
])('only its single owner returns a node to the load balancers: the label of %s', (_, fields, byBatch, byNotice) => {
  const node = aNode('w-1', { labels: EXCLUDED, ...fields })

  expect(exclusionForBatch(node, attempt.token, false) !== null).toBe(byBatch)
  expect(exclusionForNotice(node, false) !== null).toBe(byNotice)
})

it.each([
  ['a drained node leaves', {}, true],
  ['a node whose pods keep running stays in', { keepsPods: true } as const, false],
])('right before its change, %s the load balancers', (_, fields, expected) => {
  const node = aNode('w-1', { marks, unschedulable: true })

  expect(isExcluded(changedBy(node, writeActing(node, aJob(fields), attempt, expected)))).toBe(expected)
})

it('a node in quarantine stays out of the load balancers only until its notice ends', () => {
  const node = aNode('w-1', { labels: EXCLUDED, marks, noticeMark, unschedulable: true })
  const { token, rollout, at } = attempt

  const resting = changedBy(node, quarantine(node, token, { rollout, at, reason: 'blocked' }))

  expect(isExcluded(resting)).toBe(true)
  expect(endNoticeChange({ ...resting, noticeMark }, 'e-1')?.labels).toEqual({ [LABEL]: null })
})
