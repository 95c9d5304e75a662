import { describe, expect, it } from 'vitest'
import { whyNoQuorum } from '../../../../src/core/cluster/quorum.js'
import { viewOf } from '../../../../src/core/safety/etcd-view.js'
import { aVoter } from '../../../support/builders.js'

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
