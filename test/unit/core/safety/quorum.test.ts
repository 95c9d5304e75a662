import { describe, expect, it } from 'vitest'
import {
  cannotLoseANode,
  controlNodes,
  expectedVoters,
  quorumOf,
  unsettled,
  whyDown,
  whyNoQuorum,
} from '../../../../src/core/cluster/quorum.ts'
import type { EtcdMember, EtcdView } from '../../../../src/core/model/etcd.ts'
import type { HostFacts, Machine } from '../../../../src/core/model/machine.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import {
  aControl,
  aMachine,
  aNode,
  anEtcd,
  aVoter,
  aWorker,
  etcdOf,
  onHost,
  several,
} from '../../../support/builders.ts'

const DOWN: Record<string, Partial<EtcdMember>> = {
  unhealthy: { health: 'unhealthy' },
  unreachable: { health: 'unknown' },
  lagging: { caughtUp: false, behind: 5_000 },
}

const dedicated = (name: string) => aNode(name, { etcdRole: true })

function voters(count: number): string[] {
  return Array.from({ length: count }, (_, index) => `m${index + 1}`)
}

describe('the etcd quorum', () => {
  it.each([
    [1, 1],
    [2, 2],
    [3, 2],
    [4, 3],
    [5, 3],
    [6, 4],
    [7, 4],
  ])('CKS-13 of %i voters is %i', (count, expected) => {
    expect(quorumOf(count)).toBe(expected)
  })

  it.each(Object.entries(DOWN))(
    'CKS-13 decides whether a member may stop while other members are %s (1 to 7 members)',
    (_, down) => {
      const wrong: string[] = []
      for (let count = 1; count <= 7; count++) {
        const names = voters(count)
        for (let subset = 0; subset < 2 ** count; subset++) {
          const isDown = (index: number) => (subset >> index) % 2 === 1
          const view = etcdOf(names.map((name, index) => (isDown(index) ? aVoter(name, down) : name)))
          for (const [index, leaving] of names.entries()) {
            const left = names.filter((_name, i) => i !== index && !isDown(i)).length
            if ((whyNoQuorum(names, view, [leaving]) === null) !== left * 2 > count)
              wrong.push(`${count}, ${subset}, ${leaving}`)
          }
        }
      }

      expect(wrong).toEqual([])
    },
  )

  it('CKS-13 is a majority of all expected voters: 2 of 4 are not enough', () => {
    const view = etcdOf(['m1', 'm2', 'm3', aVoter('m4', { health: 'unhealthy' })])

    expect(whyNoQuorum(voters(4), view, ['m3'])).toBe(
      'etcd needs 3 of 4 voters to be healthy, and only 2 would remain (m4 is unhealthy)',
    )
  })

  it.each<[string, string[], EtcdView, string[], string | null]>([
    [
      'B07 one member of three is down, and another one must not stop',
      voters(3),
      etcdOf(['m2', 'm1', aVoter('m3', { health: 'unknown' })]),
      ['m1'],
      'etcd needs 2 of 3 voters to be healthy, and only 1 would remain (m3 is unreachable)',
    ],
    [
      'B07 an expected member is missing from the member list, and another one must not stop',
      voters(3),
      etcdOf(['m1', 'm2']),
      ['m1'],
      'etcd needs 2 of 3 voters to be healthy, and only 1 would remain (m3 is missing from the member list)',
    ],
    [
      'B07 one member of three is down, and this member may stop',
      voters(3),
      etcdOf(['m1', 'm2', aVoter('m3', { health: 'unknown' })]),
      ['m3'],
      null,
    ],
    ['CKS-13 all members are healthy, and one may stop', voters(3), etcdOf(voters(3)), ['m2'], null],
    [
      'CKS-13 a learner does not count towards the quorum',
      voters(3),
      etcdOf(['m1', 'm2', aVoter('m3', { learner: true })]),
      ['m1'],
      'etcd needs 2 of 3 voters to be healthy, and only 1 would remain (m3 is a learner)',
    ],
    [
      'CKS-13 an unexpected learner does not change the majority',
      voters(3),
      etcdOf([...voters(3), aVoter('new', { learner: true })]),
      ['m1'],
      null,
    ],
    [
      'CKS-13 a member that is behind the leader counts as down',
      voters(3),
      etcdOf(['m1', 'm2', aVoter('m3', { caughtUp: false, behind: 5_000 })]),
      ['m1'],
      'etcd needs 2 of 3 voters to be healthy, and only 1 would remain (m3 lags 5,000 raft entries behind)',
    ],
    [
      'CKS-00 voters that only etcd lists count, even if they are down',
      voters(3),
      etcdOf([...voters(3), aVoter('x1', { health: 'unknown' }), aVoter('x2', { health: 'unknown' })]),
      ['m1'],
      'etcd needs 3 of 5 voters to be healthy, and only 2 would remain (x1 is unreachable, x2 is unreachable)',
    ],
    [
      'CKS-00 an old member of a recreated machine still counts as a voter when the new member is to stop',
      voters(3),
      etcdOf(['m1', 'm2', aVoter('m3', { id: 'gone', health: 'unknown' }), 'm3']),
      ['m3'],
      'etcd needs 3 of 4 voters to be healthy, and only 2 would remain (etcd lists m3 more than once: remove the outdated member)',
    ],
    [
      'CKS-00 an old member of a recreated machine still counts as a voter when another member is to stop',
      voters(3),
      etcdOf(['m1', 'm2', 'm3', aVoter('m3', { id: 'gone', health: 'unknown' })]),
      ['m1'],
      'etcd needs 3 of 4 voters to be healthy, and only 2 would remain (m3 is unreachable, etcd lists m3 more than once: remove the outdated member)',
    ],
    [
      'CKS-13 an unreadable member list is not treated as empty',
      voters(3),
      { kind: 'unknown', why: 'timed out' },
      ['m1'],
      'could not read the etcd members: timed out',
    ],
    [
      'CKS-13 an empty member list has no quorum',
      [],
      etcdOf([]),
      ['m1'],
      'etcd needs 1 of 0 voters to be healthy, and only 0 would remain',
    ],
    ['CKS-13 two members of five may stop together', voters(5), etcdOf(voters(5)), ['m1', 'm2'], null],
    [
      'CKS-13 three members of five must not stop together',
      voters(5),
      etcdOf(voters(5)),
      ['m1', 'm2', 'm3'],
      'etcd needs 3 of 5 voters to be healthy, and only 2 would remain',
    ],
  ])('%s', (_, expected, view, leaving, why) => {
    expect(whyNoQuorum(expected, view, leaving)).toBe(why)
  })

  it.each<[string, EtcdMember | undefined, string | null]>([
    ['started, healthy and caught up', aVoter('m1'), null],
    ['missing from the member list', undefined, 'is missing from the member list'],
    ['a learner', aVoter('m1', { learner: true }), 'is a learner'],
    ['unhealthy', aVoter('m1', { health: 'unhealthy' }), 'is unhealthy'],
    ['not reachable', aVoter('m1', { health: 'unknown' }), 'is unreachable'],
    ['behind the leader', aVoter('m1', { caughtUp: false, behind: 5_000 }), 'lags 5,000 raft entries behind'],
    [
      'so far behind the leader that it cannot answer a read',
      aVoter('m1', { health: 'unhealthy', caughtUp: false, behind: 1_001 }),
      'lags 1,001 raft entries behind',
    ],
    [
      'healthy, but does not report its raft index',
      aVoter('m1', { caughtUp: false, behind: null }),
      'does not report its raft index',
    ],
  ])('CKS-13 counts only healthy voters: a member that is %s', (_, member, expected) => {
    expect(whyDown(member)).toBe(expected)
  })
})

describe('the expected etcd voters', () => {
  it.each<[string, Member[], NodeRecord[], string[]]>([
    [
      'with stacked etcd: the control nodes',
      [aControl('cp-1'), aControl('cp-2'), aWorker('w-1')],
      [],
      ['cp-1', 'cp-2'],
    ],
    [
      'with stacked etcd: also control nodes in no pool',
      [aWorker('w-1')],
      [aNode('cp-1', { controlPlane: true }), aNode('o-1')],
      ['cp-1'],
    ],
    [
      'with external etcd: the etcd machines, but no control nodes',
      [anEtcd('e-1'), anEtcd('e-2'), aControl('cp-1')],
      [aNode('cp-2', { controlPlane: true })],
      ['e-1', 'e-2'],
    ],
    [
      'with stacked etcd: also a stopped control machine without a Node',
      [aControl('cp-1', { node: null })],
      [],
      ['cp-1'],
    ],
    [
      'with dedicated etcd nodes in no pool: these nodes, but no control nodes',
      [aControl('cp-1')],
      [dedicated('e-1'), dedicated('e-2'), aNode('cp-2', { controlPlane: true })],
      ['e-1', 'e-2'],
    ],
    [
      'with dedicated etcd nodes: also a control node with the etcd role',
      [aControl('cp-1'), aControl('cp-2', { node: { etcdRole: true } })],
      [dedicated('e-1'), dedicated('e-2')],
      ['cp-2', 'e-1', 'e-2'],
    ],
    [
      'without dedicated etcd nodes: all control nodes, even if only some have the etcd role',
      [aControl('cp-1'), aControl('cp-2', { node: { etcdRole: true } })],
      [],
      ['cp-1', 'cp-2'],
    ],
  ])('CKS-00 are found by node roles and pools: %s', (_, members, outsiders, expected) => {
    expect(expectedVoters({ members, outsiders })).toEqual(expected)
  })
})

describe('a node type that cannot lose a node', () => {
  const controls = (count: number) => several(count, aControl, 'cp')
  const etcds = (count: number) => several(count, anEtcd, 'e')

  it.each<[string, 'control' | 'etcd' | 'worker', Member[], NodeRecord[], string | null]>([
    ['the only control node', 'control', controls(1), [], 'the only control-plane node'],
    [
      'two control nodes with stacked etcd',
      'control',
      controls(2),
      [],
      'an etcd member, because the cluster has only 2',
    ],
    ['three control nodes', 'control', controls(3), [], null],
    ['four control nodes', 'control', controls(4), [], null],
    [
      'one control node in the pool and two in no pool',
      'control',
      controls(1),
      [aNode('o-1', { controlPlane: true }), aNode('o-2', { controlPlane: true })],
      null,
    ],
    [
      'two control nodes, and another node in no pool',
      'control',
      controls(2),
      [aNode('o-1')],
      'an etcd member, because the cluster has only 2',
    ],
    ['three control nodes in two pools', 'control', [...controls(2), aControl('x-1', { pool: 'other' })], [], null],
    ['two control nodes with external etcd', 'control', [...controls(2), ...etcds(3)], [], null],
    [
      'one control node with external etcd',
      'control',
      [...controls(1), ...etcds(3)],
      [],
      'the only control-plane node',
    ],
    ['one etcd member', 'etcd', etcds(1), [], 'the only etcd member'],
    ['two etcd members', 'etcd', [...controls(3), ...etcds(2)], [], 'an etcd member, because the cluster has only 2'],
    ['three etcd members', 'etcd', etcds(3), [], null],
    ['two control nodes with dedicated etcd nodes', 'control', controls(2), ['e-1', 'e-2', 'e-3'].map(dedicated), null],
    ['one etcd member in the pool and two in no pool', 'etcd', etcds(1), ['o-1', 'o-2'].map(dedicated), null],
    ['one worker, which may always stop', 'worker', [aWorker('w-1')], [], null],
  ])('CKS-14 is found by counting its nodes: %s', (_, type, members, outsiders, expected) => {
    expect(cannotLoseANode(type, { members, outsiders })).toBe(expected)
  })
})

describe('the check for a machine that is changing', () => {
  it.each<[string, Partial<Machine>, string | null]>([
    ['is running', {}, null],
    ['is stopped', { power: 'stopped' }, null],
    ['has an operation in progress', { operation: 'resize' }, 'machine w-1 has an operation in progress: resize'],
    [
      'is stopped and has an operation in progress',
      { power: 'stopped', operation: 'resize' },
      'machine w-1 has an operation in progress: resize',
    ],
    ['is starting', { power: 'starting' }, 'machine w-1 is starting'],
    ['is stopping', { power: 'stopping' }, 'machine w-1 is stopping'],
    ['has an unknown power state', { power: 'unknown' }, 'the provider does not report whether machine w-1 is running'],
  ])('CKS-21 examines a machine that %s', (_, machine, expected) => {
    expect(unsettled(aMachine('w-1', machine))).toBe(expected)
  })
})

describe('the servers of a cluster', () => {
  const K3S = { node: { kubeletVersion: 'v1.34.3+k3s2' } }
  const host = (facts: Partial<HostFacts>) => ({ host: onHost({ role: 'control', ...facts }) })
  const EXTERNAL = { machine: { externalEtcd: ['e-1', 'e-2'] } }

  it.each<[string, Member[], NodeRecord[], string[], string[]]>([
    [
      'k3s with a database, and a worker without a Node',
      [aControl('c-1', K3S), aWorker('w-1', { node: null })],
      [],
      [],
      ['c-1'],
    ],
    [
      'k3s, of which one server has lost its etcd label',
      [aControl('c-1', K3S), aControl('c-2', { node: { ...K3S.node, etcdRole: true } })],
      [],
      ['c-1', 'c-2'],
      ['c-1', 'c-2'],
    ],
    [
      'k3s without labels, of which one host shows its etcd',
      [aControl('c-1', K3S), aControl('c-2', { ...K3S, machine: host({ servers: { etcd: 'withNode' } }) })],
      [],
      ['c-1', 'c-2'],
      ['c-1', 'c-2'],
    ],
    [
      'an etcd host that also runs an API server',
      [aControl('c-1'), aControl('c-2', { machine: host({ role: 'etcd', servers: { etcd: 'service' } }) })],
      [],
      ['c-2'],
      ['c-1', 'c-2'],
    ],
    ['etcd machines that only the provider knows', [aControl('c-1', EXTERNAL)], [], ['e-1', 'e-2'], ['c-1']],
    [
      'such machines, of which one is in a pool',
      [aControl('c-1', EXTERNAL), anEtcd('e-2')],
      [],
      ['e-1', 'e-2'],
      ['c-1'],
    ],
    ['nodes in no pool', [], [aNode('c-1', { controlPlane: true }), aNode('w-1')], ['c-1'], ['c-1']],
    ['a VM whose Node has another name', [aControl('c-1', { machine: { name: 'vm' } })], [], ['c-1'], ['c-1']],
    [
      'a host whose Node has another name',
      [aControl('c-1', { machine: { name: 'host', ...host({}) } })],
      [],
      ['host'],
      ['host'],
    ],
  ])('CKS-13 are found for %s', (_, members, outsiders, voters, control) => {
    expect([expectedVoters({ members, outsiders }), controlNodes({ members, outsiders })]).toEqual([voters, control])
  })

  it('pass on why a member does not answer', () => {
    expect(whyDown(aVoter('c-1', { health: 'unknown', why: 'ECONNREFUSED' }))).toContain('ECONNREFUSED')
  })
})
