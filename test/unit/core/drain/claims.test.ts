import { describe, expect, it } from 'vitest'
import {
  CLAIMS_MARK,
  claimsChange,
  claimsOn,
  sizeBeforeDrains,
  withClaims,
  withoutClaims,
  withSize,
  withSpentClaims,
} from '../../../../src/core/drain/claims.ts'
import { keyOf } from '../../../../src/core/model/machine-key.ts'
import type { Claims } from '../../../../src/core/model/marks.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import { ACTED, aNode, aPod, someMarks } from '../../../support/builders.ts'
import { DB, OPERATED, type Pod, podsOf, WEB } from '../workloads/situations.ts'

type Names = Record<string, string[]>

const podsNamed = (uids: string[]) => uids.map((uid) => aPod({ uid }))
const claimsOf = (names: Names): Claims =>
  Object.fromEntries(Object.entries(names).map(([id, uids]) => [keyOf(id), uids.map(keyOf).sort()]))
const DELETED = someMarks({ acting: ACTED.acting && { ...ACTED.acting, act: 'delete' } })

describe('the claims of a drain', () => {
  it.each<[string, Names, string[], Names, Names]>([
    ['begin with the pod that goes first', {}, ['a', 'b'], { [WEB]: ['b'] }, { [WEB]: ['b'] }],
    ['keep a pod that is gone', { [WEB]: ['b'] }, ['a'], { [WEB]: ['a'] }, { [WEB]: ['a', 'b'] }],
    ['have the same text in each order', { [WEB]: ['a'] }, ['b'], { [WEB]: ['b'] }, { [WEB]: ['a', 'b'] }],
    ['name a pod once, also after a retry', { [WEB]: ['a'] }, ['a'], { [WEB]: ['a'] }, { [WEB]: ['a'] }],
    ['give up a pod that must wait for another drain', { [WEB]: ['a'] }, ['a'], { [WEB]: [] }, {}],
    ['keep the pods of other workloads', { [DB]: ['x'] }, ['a'], { [WEB]: ['a'] }, { [DB]: ['x'], [WEB]: ['a'] }],
  ])('%s', (_, before, present, wanted, after) => {
    const pods = new Map(Object.entries(wanted).map(([id, uids]) => [id, podsNamed(uids)]))

    expect(withClaims(claimsOf(before), podsNamed(present), pods)).toEqual(claimsOf(after))
  })

  it.each<[string, Partial<NodeRecord>, boolean]>([
    ['is being drained', {}, true],
    ['is being changed', { marks: ACTED }, true],
    ['is back in service', { unschedulable: false }, false],
    ['is being deleted, so that no pod can wait for it', { marks: DELETED }, false],
    ['has claimed only the pods of another workload', { claims: claimsOf({ [DB]: ['x'] }) }, false],
  ])('count for other drains if their node %s', (_, more, counts) => {
    const node = aNode('w-1', { unschedulable: true, claims: claimsOf({ [WEB]: ['a'] }), ...more })

    expect([...claimsOn([node], WEB)]).toEqual(counts ? [['w-1', [keyOf('a')]]] : [])
  })

  it('leave no annotation once the drain has given up all pods', () => {
    expect(claimsChange({})).toEqual({ annotations: { [CLAIMS_MARK]: null } })
  })

  it('name only their workloads on a node that stays cordoned', () => {
    const claims = claimsOf({ [WEB]: ['a'] })

    expect(withSpentClaims({ claims })).toEqual({ [CLAIMS_MARK]: JSON.stringify(claimsOf({ [WEB]: [] })) })
    expect(withSpentClaims({})).toEqual({})
  })

  it('end with the cordon', () => {
    expect(withoutClaims({ claims: claimsOf({ [WEB]: ['a'] }) })).toEqual({ [CLAIMS_MARK]: null })
    expect(withoutClaims({})).toEqual({})
  })
})

describe('the size of the workload of an operator', () => {
  const drained = (size: number, uids = ['gone'], more: Partial<NodeRecord> = {}) =>
    aNode(`w-${size}`, {
      unschedulable: true,
      claims: withSize(claimsOf({ [OPERATED]: uids }), OPERATED, size),
      ...more,
    })

  it.each<[string, Pod[], () => NodeRecord[], number]>([
    ['no drain has begun', [{}, {}, {}], () => [aNode('w-1')], 3],
    ['a pod has finished, and one ends', [{}, { phase: 'Failed' }, { terminating: true }], () => [], 1],
    ['an administrator has cordoned a node', [{}, {}], () => [aNode('w-1', { unschedulable: true })], 2],
    ['another drain has evicted one of three pods', [{}, {}], () => [drained(3)], 3],
    ['its successor exists', [{}, {}, {}], () => [drained(3)], 3],
    ['two drains have noted different sizes', [{}], () => [drained(2), drained(3)], 3],
    ['it has grown since that drain', [{}, {}, {}, {}], () => [drained(3)], 4],
    [
      'the node of that drain is back in service',
      [{}, { terminating: true }],
      () => [drained(3, ['gone'], { unschedulable: false })],
      1,
    ],
    ['a node reports more pods than its claims explain', [{}, {}], () => [drained(100, ['a', 'b'])], 4],
  ])('if %s', (_, pods, nodes, size) => {
    expect(sizeBeforeDrains(OPERATED, podsOf(pods), nodes())).toBe(size)
  })

  it.each<[string, string, Names]>([
    ['for a Deployment, which reports its size', WEB, { [WEB]: ['a'] }],
    ['before a drain has claimed one of its pods', OPERATED, {}],
  ])('is not noted %s', (_, id, names) => {
    expect(withSize(claimsOf(names), id, 3)).toEqual(claimsOf(names))
  })
})
