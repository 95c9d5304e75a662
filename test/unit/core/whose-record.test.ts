import { describe, expect, it } from 'vitest'
import { attemptAnnotation, MARK_KEYS } from '../../../src/core/marks/marks.ts'
import type { AttemptMark } from '../../../src/core/model/marks.ts'
import { type ClusterRecord, isAnothers } from '../../../src/core/model/record.ts'
import { parseMarks } from '../../../src/providers/kubernetes/nodes/mark-data.ts'
import { anAttempt, aRecord } from '../../support/builders.ts'

describe('a rollout that has ended', () => {
  it.each<[string, Partial<ClusterRecord>, boolean]>([
    ['its own record', { state: 'Updating', rollout: 'a' }, false],
    ['a record without a rollout', { state: 'Running', rollout: null }, false],
    ['an empty record', {}, false],
    ['the record of another rollout that has started', { state: 'Updating', rollout: 'b' }, true],
  ])('CKS-07, CKS-24 may write to a record unless another rollout holds it: %s', (_, record, anothers) => {
    expect(isAnothers(aRecord(record), 'a')).toBe(anothers)
  })
})

describe('the attempt annotation of a node', () => {
  it.each<[string, Partial<AttemptMark>]>([
    ['it had marks', { foundMarked: true }],
    ['it had no marks', { foundMarked: false }],
    ['unknown, because an older version wrote the annotation', {}],
  ])('K1 records whether the node had marks before the rollout: %s', (_, told) => {
    const attempt = anAttempt(told)

    expect(parseMarks({ [MARK_KEYS.attempt]: attemptAnnotation(attempt) }).attempt).toEqual(attempt)
  })

  it('K1 ignores an invalid value for the earlier marks', () => {
    const text = JSON.stringify({ ...anAttempt(), foundMarked: 'yes' })

    expect(parseMarks({ [MARK_KEYS.attempt]: text }).attempt).toEqual(anAttempt())
  })
})
