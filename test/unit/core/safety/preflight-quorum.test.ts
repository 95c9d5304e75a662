import { describe, expect, it } from 'vitest'
import type { BatchNode } from '../../../../src/core/model/batch.ts'
import type { EtcdMember, Health } from '../../../../src/core/model/etcd.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import { type PreflightFacts, quorumHoldups } from '../../../../src/core/safety/preflight.ts'
import {
  aBatch,
  aBatchNode,
  aControl,
  aNode,
  anEtcd,
  aVoter,
  aWorker,
  CORDONED_BY_US,
  etcdOf,
  onHost,
  several,
} from '../../../support/builders.ts'
import { facts, preflight } from './preflight-facts.ts'

const OK: Health = { kind: 'ok' }
const [one, _two, _three] = [aWorker('w-1'), aWorker('w-2'), aWorker('w-3')]

describe('the check before a control or etcd node stops', () => {
  const controls = several(3, aControl, 'cp')
  const etcds = several(3, anEtcd, 'e')
  const [cp1] = controls as [Member]
  const [e1] = etcds as [Member]
  const stackedWell: Partial<PreflightFacts> = {
    etcd: etcdOf(['cp-1', 'cp-2', 'cp-3']),
    etcdReady: OK,
    apiServers: { 'cp-2': OK, 'cp-3': OK },
  }
  const externalWell: Partial<PreflightFacts> = { ...stackedWell, etcd: etcdOf(['e-1', 'e-2', 'e-3']) }
  const NOT_READY: Health = { kind: 'notOk', why: '503' }
  const SILENT: Health = { kind: 'unknown', why: 'timed out' }

  it.each<[string, Member, Member[], Partial<PreflightFacts>, string[]]>([
    ['CKS-13 stacked etcd: all members are healthy', cp1, controls, stackedWell, []],
    [
      'B07 stacked etcd: another member is down',
      cp1,
      controls,
      { ...stackedWell, etcd: etcdOf(['cp-1', 'cp-2', aVoter('cp-3', { health: 'unknown' })]) },
      ['etcd needs 2 of 3 voters to be healthy, and only 1 would remain (cp-3 is unreachable)'],
    ],
    [
      'B07 stacked etcd: only the member of this node is down',
      cp1,
      controls,
      { ...stackedWell, etcd: etcdOf([aVoter('cp-1', { health: 'unknown' }), 'cp-2', 'cp-3']) },
      [],
    ],
    [
      'CKS-13 stacked etcd: another member is behind the leader',
      cp1,
      controls,
      { ...stackedWell, etcd: etcdOf(['cp-1', 'cp-2', aVoter('cp-3', { caughtUp: false, behind: 5_000 })]) },
      ['etcd needs 2 of 3 voters to be healthy, and only 1 would remain (cp-3 lags 5,000 raft entries behind)'],
    ],
    [
      'CKS-13 stacked etcd: the member list cannot be read',
      cp1,
      controls,
      { ...stackedWell, etcd: { kind: 'unknown', why: 'timed out' } },
      ['could not read the etcd members: timed out'],
    ],
    [
      'CKS-13 stacked etcd: the member list was not read',
      cp1,
      controls,
      { ...stackedWell, etcd: undefined },
      ['could not read the etcd members: no result'],
    ],
    [
      'CKS-13 stacked etcd: all members are healthy, but /readyz/etcd fails',
      cp1,
      controls,
      { ...stackedWell, etcdReady: NOT_READY },
      ['the API server reports that etcd is not ready (/readyz/etcd): 503'],
    ],
    [
      'CKS-13 stacked etcd: /readyz/etcd succeeds, but there is no quorum',
      cp1,
      controls,
      { ...stackedWell, etcd: etcdOf(['cp-1', 'cp-2', aVoter('cp-3', { learner: true })]) },
      ['etcd needs 2 of 3 voters to be healthy, and only 1 would remain (cp-3 is a learner)'],
    ],
    [
      'CKS-13 stacked etcd: /readyz/etcd returns no response',
      cp1,
      controls,
      { ...stackedWell, etcdReady: SILENT },
      ['could not check etcd at the API server (/readyz/etcd): timed out'],
    ],
    [
      'CKS-13 stacked etcd: no other API server is ready',
      cp1,
      controls,
      { ...stackedWell, apiServers: { 'cp-1': OK, 'cp-2': NOT_READY, 'cp-3': SILENT } },
      ['no other API server is healthy (cp-2: 503; cp-3: timed out)'],
    ],
    ['CKS-13 external etcd: a control node may stop if all is well', cp1, [...controls, ...etcds], externalWell, []],
    [
      'CKS-13 external etcd: a control node may stop if an etcd member is down, but another API server must be ready',
      cp1,
      [...controls, ...etcds],
      {
        ...externalWell,
        etcd: etcdOf(['e-1', 'e-2', aVoter('e-3', { health: 'unhealthy' })]),
        apiServers: { 'cp-2': NOT_READY, 'cp-3': OK },
      },
      [],
    ],
    [
      'CKS-13 external etcd: a control node may not stop if no other API server is ready',
      cp1,
      [...controls, ...etcds],
      { ...externalWell, apiServers: {} },
      ['no other API server is healthy'],
    ],
    [
      'CKS-13 external etcd: an etcd machine may stop if all members are healthy',
      e1,
      [...controls, ...etcds],
      externalWell,
      [],
    ],
    [
      'CKS-13 external etcd: an etcd machine may not stop if another member is down',
      e1,
      [...controls, ...etcds],
      { ...externalWell, etcd: etcdOf(['e-1', 'e-2', aVoter('e-3', { health: 'unhealthy' })]) },
      ['etcd needs 2 of 3 voters to be healthy, and only 1 would remain (e-3 is unhealthy)'],
    ],
    [
      'CKS-13 external etcd: an etcd machine may stop if no API server is ready',
      e1,
      [...controls, ...etcds],
      { ...externalWell, apiServers: {} },
      [],
    ],
    [
      'CKS-00 stacked etcd: control nodes in no pool count as voters',
      cp1,
      controls.slice(0, 2),
      {
        etcd: etcdOf(['cp-1', 'cp-2', aVoter('o-1', { health: 'unhealthy' })]),
        etcdReady: OK,
        apiServers: { 'cp-2': OK },
        outsiders: [aNode('o-1', { controlPlane: true })],
      },
      ['etcd needs 2 of 3 voters to be healthy, and only 1 would remain (o-1 is unhealthy)'],
    ],
  ])('%s', (_, rolled, members, found, expected) => {
    expect(preflight(aBatch([rolled]), facts(members, found))).toEqual(expected)
  })

  it.each<[string, Member, Partial<PreflightFacts>, string[]]>([
    [
      'another client has cordoned one',
      aControl('cp-3', { node: { unschedulable: true } }),
      stackedWell,
      ['control-plane node cp-3 is cordoned; uncordon it after its maintenance'],
    ],
    [
      'another tool is taking one down',
      aControl('cp-3', { node: { busyWith: 'Karpenter (taint karpenter.sh/disrupted)' } }),
      stackedWell,
      [
        'control-plane node cp-3 is being taken down by Karpenter (taint karpenter.sh/disrupted); wait until this tool has finished',
      ],
    ],
    [
      'one in no pool is cordoned',
      aControl('cp-3'),
      { ...stackedWell, outsiders: [aNode('o-1', { controlPlane: true, unschedulable: true })] },
      [
        'etcd needs 3 of 4 voters to be healthy, and only 2 would remain (o-1 is missing from the member list)',
        'control-plane node o-1 is cordoned; uncordon it after its maintenance',
      ],
    ],
    [
      'noderoll itself has cordoned one, to recover it',
      aControl('cp-3', { node: { unschedulable: true, marks: CORDONED_BY_US } }),
      stackedWell,
      [],
    ],
  ])('CKS-12 considers maintenance of other control nodes: %s', (_, third, found, expected) => {
    const [first, second] = controls as [Member, Member]

    expect(quorumHoldups([aBatchNode(first)], facts([first, second, third], found))).toEqual(expected)
  })

  it('CKS-12 treats dedicated etcd nodes like control nodes, in a pool or not', () => {
    const pooled = [anEtcd('e-1'), anEtcd('e-2', { node: { etcdRole: true, unschedulable: true } })]
    const outsiders = [aNode('e-3', { etcdRole: true })]
    const etcd = etcdOf(['e-1', 'e-2', aVoter('e-3', { health: 'unhealthy' })])

    expect(quorumHoldups([aBatchNode(e1)], facts(pooled, { ...externalWell, etcd, outsiders }))).toEqual([
      'etcd needs 2 of 3 voters to be healthy, and only 1 would remain (e-3 is unhealthy)',
      'etcd node e-2 is cordoned; uncordon it after its maintenance',
    ])
  })

  it('CKS-12 accepts a cordon on the node that is to be stopped', () => {
    const cordoned = aControl('cp-1', { node: { unschedulable: true } })
    const [, ...others] = controls

    expect(quorumHoldups([aBatchNode(cordoned)], facts([cordoned, ...others], stackedWell))).toEqual([])
  })

  it('B07 blocks if a healthy etcd member has no Node, and names that member', () => {
    const found = facts(controls.slice(0, 2), stackedWell)

    expect(preflight(aBatch([cp1]), found).join(' ')).toContain('cp-3')
  })

  it('CKS-13 blocks if etcd readiness was not checked', () => {
    const { etcdReady: _, ...unread } = stackedWell
    const found = facts(controls, unread)

    expect(preflight(aBatch([cp1]), found).join(' ')).toContain('/readyz/etcd')
  })

  it('CKS-13 requires quorum, etcd readiness and another API server when repeated for one node', () => {
    const found = facts(controls, {
      ...stackedWell,
      etcd: etcdOf(['cp-1', 'cp-2', aVoter('cp-3', { health: 'unknown' })]),
      etcdReady: NOT_READY,
      apiServers: {},
    })

    expect(quorumHoldups([aBatchNode(cp1)], found)).toEqual([
      'etcd needs 2 of 3 voters to be healthy, and only 1 would remain (cp-3 is unreachable)',
      'the API server reports that etcd is not ready (/readyz/etcd): 503',
      'no other API server is healthy',
    ])
  })

  it('CKS-13 does not apply to workers', () => {
    expect(quorumHoldups([aBatchNode(one)], facts([one, ...controls]))).toEqual([])
  })
})

describe('the preflight with etcd on other machines', () => {
  const [control, member] = [aBatchNode(aControl('c-1'), 'roll', { etcdMember: false }), aBatchNode(anEtcd('e-1'))]
  const cordoned = { node: { unschedulable: true } }

  it.each<[string, BatchNode, Member, (string | EtcdMember)[], number]>([
    ['a control node beside a cordoned one', control, aControl('c-2', cordoned), ['e-2', 'e-3'], 1],
    [
      'a control node beside a cordoned host with another name',
      control,
      aControl('c-2', { ...cordoned, machine: { name: 'host', host: onHost({ role: 'control' }) } }),
      ['e-2', 'e-3'],
      1,
    ],
    [
      'a control node beside a cordoned worker host',
      control,
      aWorker('w-1', { ...cordoned, machine: { host: onHost() } }),
      ['e-2', 'e-3'],
      0,
    ],
    ['an etcd machine beside a cordoned control node', member, aControl('c-2', cordoned), ['e-2', 'e-3'], 0],
    [
      'a control node, if only the worker cannot reach most of etcd',
      control,
      aControl('c-2'),
      ['e-2', 'e-3'].map((name) => aVoter(name, { health: 'unknown' })),
      0,
    ],
  ])('CKS-13 judges %s', (_, leaving, other, followers, count) => {
    const found = facts([aControl('c-1'), other, ...several(3, anEtcd, 'e')], {
      etcd: etcdOf([aVoter('e-1', { leader: true }), ...followers]),
      etcdReady: { kind: 'ok' },
      apiServers: { 'c-2': { kind: 'ok' } },
    })

    expect(quorumHoldups([leaving], found)).toHaveLength(count)
  })

  it('CKS-13 keeps the quorum if only one control node of the batch runs etcd', () => {
    const both = aControl('c-2', { node: { etcdRole: true } })
    const found = facts([aControl('c-1'), both, anEtcd('e-1')], {
      etcd: etcdOf(['e-1', 'c-2']),
      etcdReady: { kind: 'ok' },
      apiServers: { 'c-3': { kind: 'ok' } },
    })

    expect(quorumHoldups([control, aBatchNode(both)], found)).toHaveLength(1)
  })
})

it.each([aControl, anEtcd])(
  'CKS-13 keeps the quorum of a member that the choice has not known as one (%#)',
  (aServer) => {
    const found = facts(several(2, aServer, 's'), {
      etcd: etcdOf(['s-1', 's-2']),
      etcdReady: { kind: 'ok' },
      apiServers: { 's-2': { kind: 'ok' } },
    })

    expect(quorumHoldups([aBatchNode(aServer('s-1'), 'roll', { etcdMember: false })], found)).toHaveLength(1)
  },
)
