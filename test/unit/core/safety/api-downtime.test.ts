import { describe, expect, it } from 'vitest'
import { cannotLoseANode } from '../../../../src/core/cluster/quorum.ts'
import type { EtcdMember, EtcdView } from '../../../../src/core/model/etcd.ts'
import type { MachineType } from '../../../../src/core/model/machine.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import { stopsTheApi, withApiDowntime, wouldConsentHelp } from '../../../../src/core/safety/api-downtime.ts'
import { quorumHoldups } from '../../../../src/core/safety/preflight.ts'
import { aBatchNode, aControl, aNode, anEtcd, aVoter, etcdOf, several } from '../../../support/builders.ts'

const accepted = (members: readonly Member[]): readonly Member[] =>
  withApiDowntime(members, { acceptApiDowntime: true })
const only = aControl('cp-1')

describe('CKS-14 acceptApiDowntime', () => {
  it.each<[string, MachineType, Member[], boolean]>([
    ['the only control node', 'control', [only], true],
    ['the only control node, with external etcd', 'control', [only, ...several(3, anEtcd, 'e')], true],
    ['the only etcd member of one control node', 'etcd', [only, anEtcd('e-1')], true],
    ['the only etcd member of two control nodes', 'etcd', [only, aControl('cp-2'), anEtcd('e-1')], false],
    ['one of two etcd members', 'etcd', [only, ...several(2, anEtcd, 'e')], false],
    ['one of two stacked control nodes', 'control', [only, aControl('cp-2')], false],
  ])('decides on the stop of %s', (_, type, members, isAllowed) => {
    expect(cannotLoseANode(type, { members, outsiders: [] })).not.toBeNull()
    expect(cannotLoseANode(type, { members: accepted(members), outsiders: [] }) === null).toBe(isAllowed)
    expect(wouldConsentHelp(type, { members, outsiders: [] })).toBe(isAllowed)
  })

  it('counts a control node that is in no pool', () => {
    const nodes = { members: accepted([only]), outsiders: [aNode('cp-2', { controlPlane: true })] }

    expect([cannotLoseANode('control', nodes), stopsTheApi(only, nodes)]).toEqual([expect.any(String), false])
  })

  it.each<[string, Member[], (string | EtcdMember)[], RegExp | null]>([
    ['passes with a healthy member', [only], ['cp-1'], null],
    ['waits for an alarm to end', [only], [aVoter('cp-1', { alarms: ['NOSPACE'] })], /NOSPACE/],
    ['keeps the quorum with a voter that only etcd knows', [only], ['cp-1', 'other'], /needs 2 of 2 voters/],
    [
      'needs another API server if there are more nodes',
      several(3, aControl, 'cp'),
      ['cp-1', 'cp-2', 'cp-3'],
      /no other API/,
    ],
  ])('the preflight %s', (_, members, etcd, why) => {
    const facts = { members: accepted(members), outsiders: [], etcd: etcdOf(etcd), apiServers: {} }

    const [first = null] = quorumHoldups([aBatchNode(only)], { ...facts, etcdReady: { kind: 'ok' } })

    expect(first).toEqual(why && expect.stringMatching(why))
  })
})

it.each<[string, readonly Member[], EtcdView]>([
  ['without consent', [only], etcdOf(['cp-1'])],
  ['whose health is unknown', accepted([only]), { kind: 'unknown', why: 'timeout' }],
])('CKS-13 does not stop the only etcd member %s', (_, members, etcd) => {
  const facts = { members, outsiders: [], etcd, etcdReady: { kind: 'ok' }, apiServers: {} } as const

  expect(quorumHoldups([aBatchNode(only)], facts)).toContainEqual(expect.stringContaining('etcd'))
})
