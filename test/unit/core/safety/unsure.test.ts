import { describe, expect, it } from 'vitest'
import { isUnsure, type PreflightFacts } from '../../../../src/core/safety/preflight.ts'
import { aVoter, etcdOf } from '../../../support/builders.ts'

const SURE: PreflightFacts = {
  members: [],
  outsiders: [],
  etcd: etcdOf(['m1', 'm2', 'm3']),
  etcdReady: { kind: 'ok' },
  apiServers: { 'c-1': { kind: 'ok' } },
}

describe('the check for missing answers from etcd and the API servers', () => {
  it.each<[string, Partial<PreflightFacts>, boolean]>([
    ['all responses are positive', {}, false],
    ['the etcd member list cannot be read', { etcd: { kind: 'unknown', why: 'no answer' } }, true],
    ['a member is unreachable', { etcd: etcdOf(['m1', aVoter('m2', { health: 'unknown' })]) }, true],
    [
      'a member does not report how far it is behind the leader',
      { etcd: etcdOf(['m1', aVoter('m2', { caughtUp: false, behind: null })]) },
      true,
    ],
    ['a member reports that it is unhealthy', { etcd: etcdOf([aVoter('m1', { health: 'unhealthy' })]) }, false],
    [
      'a member reports that it is behind the leader',
      { etcd: etcdOf([aVoter('m1', { caughtUp: false, behind: 9_000 })]) },
      false,
    ],
    ['a member is a learner', { etcd: etcdOf(['m1', aVoter('m2', { learner: true })]) }, false],
    ['/readyz/etcd returns no response', { etcdReady: { kind: 'unknown', why: 'no answer' } }, true],
    ['/readyz/etcd returns an error', { etcdReady: { kind: 'notOk', why: '500' } }, false],
    [
      'one of two API servers returns no response',
      { apiServers: { 'c-1': { kind: 'ok' }, 'c-2': { kind: 'unknown', why: 'no answer' } } },
      true,
    ],
    ['an API server reports that it is not ready', { apiServers: { 'c-1': { kind: 'notOk', why: '500' } } }, false],
  ])('CKS-13 distinguishes no answer from a negative answer: %s', (_, overrides, unsure) => {
    expect(isUnsure({ ...SURE, ...overrides })).toBe(unsure)
  })

  it('CKS-13 is negative if the batch needs no check of etcd', () => {
    expect(isUnsure({ members: [], outsiders: [], apiServers: {} })).toBe(false)
  })
})
