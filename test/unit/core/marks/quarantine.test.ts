import { describe, expect, it } from 'vitest'
import { ADDED_ANNOTATIONS } from '../../../../src/core/marks/additions.ts'
import { backToQuarantineChange, quarantine } from '../../../../src/core/marks/quarantine.ts'
import { type Marks, NO_MARKS } from '../../../../src/core/model/marks.ts'
import { EXCLUDE_FROM_LOAD_BALANCERS as EXCLUDE, type NodeRecord } from '../../../../src/core/model/node.ts'
import { ACTED, aNode, anAttempt, CORDONED_BY_OTHERS, CORDONED_BY_US, QUARANTINE } from '../../../support/builders.ts'
import { changed, changedBy } from './changed.ts'

const { token } = anAttempt()
const [SCALE_DOWN = '', DISRUPT = ''] = ADDED_ANNOTATIONS
const ADDED = { labels: { [EXCLUDE]: null }, annotations: { [SCALE_DOWN]: null, [DISRUPT]: 'false' } }
const IN_QUARANTINE: Marks = { ...CORDONED_BY_US, quarantine: QUARANTINE }
/** A node that noderoll has cordoned and excluded from load balancers and autoscaling. */
const DRAINING = aNode('w-1', {
  unschedulable: true,
  labels: { [EXCLUDE]: '' },
  annotations: { [SCALE_DOWN]: 'true', [DISRUPT]: 'true' },
  marks: { ...CORDONED_BY_US, attempt: anAttempt({ added: ADDED }) },
})
const RESTING = aNode('w-1', {
  unschedulable: true,
  annotations: { [DISRUPT]: 'false' },
  marks: IN_QUARANTINE,
})

describe('a node in quarantine', () => {
  it('K1 stays cordoned and marked, and serves traffic again', () => {
    expect(changedBy(DRAINING, quarantine(DRAINING, token, QUARANTINE))).toEqual(RESTING)
  })

  it('CKS-15 is cordoned by noderoll if an administrator had uncordoned it', () => {
    const open = aNode('w-1', { marks: CORDONED_BY_OTHERS })

    const after = changedBy(open, quarantine(open, token, QUARANTINE))

    expect(after).toMatchObject({ unschedulable: true, marks: IN_QUARANTINE })
  })

  it.each<[string, NodeRecord, object]>([
    ['an earlier attempt has put it in quarantine', RESTING, { kind: 'nothing' }],
    [
      'K2 the change of its machine has begun',
      aNode('w-1', { marks: ACTED }),
      { kind: 'refused', why: 'noderoll has already begun to stop its machine' },
    ],
    [
      'another client removed its mark',
      aNode('w-1', { marks: NO_MARKS }),
      { kind: 'refused', why: expect.stringContaining('noderoll.io/attempt') },
    ],
  ])('is not changed: %s', (_, node, expected) => {
    expect(quarantine(node, token, { ...QUARANTINE, at: '2026-01-02T04:00:00Z' })).toEqual(expected)
  })

  it.each<[string, Partial<typeof QUARANTINE>]>([
    ['the reason', { reason: 'another' }],
    ['the rollout', { rollout: 'localhost:7233/default/cluster-rollout/prod/run-2' }],
  ])('has a new annotation if %s of the next blocked drain is different', (_, different) => {
    const mark = { ...QUARANTINE, ...different, at: '2026-01-02T04:00:00Z' }

    expect(changedBy(RESTING, quarantine(RESTING, token, mark)).marks.quarantine).toEqual(mark)
  })

  it('K1 returns to its earlier quarantine if another attempt is undone', () => {
    const tried = { ...DRAINING, marks: { ...DRAINING.marks, quarantine: QUARANTINE } }

    expect(changed(tried, backToQuarantineChange(tried) ?? {})).toEqual(RESTING)
  })

  it.each<[string, NodeRecord]>([
    ['noderoll has not tried to drain it again', RESTING],
    ['it was not in quarantine', DRAINING],
    ['an administrator uncordoned it', { ...RESTING, unschedulable: false }],
  ])('does not return to quarantine: %s', (_, node) => {
    expect(backToQuarantineChange(node)).toBeNull()
  })
})
