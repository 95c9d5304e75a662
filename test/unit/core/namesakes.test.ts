import { describe, expect, it } from 'vitest'
import { allVoters } from '../../../src/core/cluster/quorum.ts'
import type { EtcdMember, EtcdView } from '../../../src/core/model/etcd.ts'
import { whyUnhealthy } from '../../../src/core/safety/health.ts'
import { whyNotBack } from '../../../src/core/safety/verify.ts'
import { aControl, aMachine, aNode, aVoter, etcdOf, LARGE, several } from '../../support/builders.ts'

/** An old etcd member. Its machine was deleted and created again, but the member was never removed from etcd. */
const GONE: Partial<EtcdMember> = { id: 'gone', health: 'unknown' }

describe('two etcd members with the same name', () => {
  it.each<[string, readonly string[], readonly (string | EtcdMember)[], readonly [string, string | null][]]>([
    [
      'CKS-00 count as two voters',
      ['m1', 'm2'],
      ['m1', aVoter('m2', GONE), 'm2'],
      [
        ['m1', 'm1'],
        ['m2', 'gone'],
        ['m2', 'm2'],
      ],
    ],
    [
      'CKS-00 count as one voter if one of them is a learner, which cannot vote',
      ['m1', 'm2'],
      ['m1', 'm2', aVoter('m2', { id: 'new', learner: true })],
      [
        ['m1', 'm1'],
        ['m2', 'm2'],
      ],
    ],
    [
      'CKS-00 count as one expected voter if both are learners',
      ['m1'],
      [aVoter('m1', { id: 'a', learner: true }), aVoter('m1', { id: 'b', learner: true })],
      [['m1', 'a']],
    ],
    [
      'CKS-00 do not replace another expected member that is missing',
      ['m3', 'm1'],
      [aVoter('m1', GONE), 'm1'],
      [
        ['m1', 'gone'],
        ['m1', 'm1'],
        ['m3', null],
      ],
    ],
  ])('%s', (_, expected, members, voters) => {
    const view = etcdOf(members) as Extract<EtcdView, { kind: 'members' }>

    const found = allVoters(expected, view).map(({ name, member }) => [name, member?.id ?? null])

    expect(found).toEqual(voters.map(([name, id]) => [name, id === name ? aVoter(name).id : id]))
  })

  it('CKS-00 voters include expected members and members that only etcd lists', () => {
    const view = { ...etcdOf(['m1', 'stranger']), expected: ['m2'] } as Extract<EtcdView, { kind: 'members' }>

    expect(allVoters(['m1'], view).map(({ name }) => name)).toEqual(['m1', 'm2', 'stranger'])
  })

  it('CKS-21 both count as voters in the cluster health check', () => {
    const members = several(2, aControl, 'c')
    const [first, second] = members.map(({ machine }) => machine.name)
    const etcd = etcdOf([first ?? '', second ?? '', aVoter(second ?? '', GONE), aVoter('third', GONE)])

    expect(whyUnhealthy({ members, outsiders: [] }, etcd)).toEqual([
      expect.stringMatching(/^etcd needs 3 of 4 voters to be healthy, but has only 2 \(.*etcd lists .* more than once/),
    ])
  })

  const CONTROL = {
    bootId: 'b1',
    settings: LARGE,
    needsNode: true,
    name: 'n',
  }

  it.each<[string, readonly (string | EtcdMember)[], string[]]>([
    ['CKS-18 pass the check after a restart if the new one is healthy and listed last', [aVoter('n', GONE), 'n'], []],
    ['CKS-18 pass the check after a restart if the new one is healthy and listed first', ['n', aVoter('n', GONE)], []],
    [
      'CKS-18 fail the check after a restart if neither is healthy',
      [aVoter('n', GONE), aVoter('n', { health: 'unhealthy' })],
      ['its etcd member is unreachable, is unhealthy'],
    ],
    [
      'CKS-18 fail the check after a restart while the new one is a learner',
      [aVoter('n', GONE), aVoter('n', { learner: true })],
      ['its etcd member is unreachable, is a learner'],
    ],
    [
      'CKS-18 fail the check after a restart if both are missing',
      ['other'],
      ['its etcd member is missing from the member list'],
    ],
  ])('%s', (_, members, why) => {
    const facts = {
      machine: aMachine('n', { offering: 'large' }),
      node: aNode('n', { bootId: 'b2' }),
      etcd: etcdOf(members),
      apiServer: { kind: 'ok' as const },
    }

    expect(whyNotBack(CONTROL, facts)).toEqual(why)
  })
})
