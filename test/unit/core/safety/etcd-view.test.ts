import { describe, expect, it } from 'vitest'
import { whyNoQuorum } from '../../../../src/core/cluster/quorum.ts'
import type { EtcdView } from '../../../../src/core/model/etcd.ts'
import { etcdMembers, type SeenMember, successionOf, viewOf } from '../../../../src/core/safety/etcd-view.ts'
import { aVoter, etcdOf } from '../../../support/builders.ts'

describe('the etcd member list', () => {
  it('CKS-13 is treated as unknown if two node names lead to the same member', () => {
    const member = { id: '102' }
    const view = viewOf([aVoter('cp-2', member), aVoter('cp-3', member), aVoter('cp-1', { id: '101' })])

    expect(view).toEqual({
      kind: 'unknown',
      why: 'the addresses of cp-2 and cp-3 lead to the same etcd member (id 102); correct them under etcd in the spec',
    })
    expect(whyNoQuorum(['cp-1', 'cp-2', 'cp-3'], view, ['cp-1'])).not.toBeNull()
  })

  it('CKS-13 contains each member and the names of expected members', () => {
    const members = [aVoter('cp-1', { id: '101' }), aVoter('cp-2', { id: '102' })]

    expect(viewOf(members, ['cp-3'])).toEqual({ kind: 'members', members, expected: ['cp-3'] })
    expect(viewOf(members)).toEqual({ kind: 'members', members })
  })
})

describe('an etcd member', () => {
  const seen = (id: string, appliedIndex: string | null): SeenMember => ({
    ...aVoter(id),
    id,
    appliedIndex,
    leader: 'a',
  })

  it.each([
    ['lags a little', '4000', 1_000, true],
    ['is still catching up', '3999', 1_001, false],
    ['reports no index', null, null, false],
  ])('CKS-13 counts as caught up or not if it %s', (_, index, behind, caughtUp) => {
    expect(etcdMembers([seen('a', '5000'), seen('b', index)])).toMatchObject([
      { leader: true, behind: 0, caughtUp: true },
      { leader: false, behind, caughtUp },
    ])
  })

  const [leader, sick] = [aVoter('a', { leader: true }), aVoter('b', { health: 'unhealthy' })]
  it.each<[string, EtcdView, object]>([
    ['one follower is healthy', etcdOf([leader, sick, 'c']), { kind: 'heir', heir: { name: 'c' } }],
    ['no follower is healthy', etcdOf([leader, sick]), { kind: 'cannot' }],
    ['it is alone', etcdOf([leader]), { kind: 'notLeading' }],
    ['another member leads', etcdOf(['a', aVoter('b', { leader: true })]), { kind: 'notLeading' }],
    ['an election runs', etcdOf(['a', 'b']), { kind: 'cannot' }],
    ['etcd does not answer', { kind: 'unknown', why: 'timeout' }, { kind: 'cannot', why: 'timeout' }],
  ])('hands its leadership over or not if %s', (_, view, succession) => {
    expect(successionOf(view, 'a')).toMatchObject(succession)
  })
})
