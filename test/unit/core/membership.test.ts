import { describe, expect, it } from 'vitest'
import { type Membership, matchMachines, membership, type PoolSelection } from '../../../src/core/cluster/membership.ts'
import type { Machine } from '../../../src/core/model/machine.ts'
import { nameOf } from '../../../src/core/model/member.ts'
import type { NodeRecord } from '../../../src/core/model/node.ts'
import { aMachine, aNode, inGroup, onHost } from '../../support/builders.ts'

const CONTROL: PoolSelection = { name: 'control', type: 'control', select: { kind: 'controlPlaneRole' } }
const REST: PoolSelection = { name: 'worker', type: 'worker', select: { kind: 'rest' } }
const GPU: PoolSelection = {
  name: 'gpu',
  type: 'worker',
  select: { kind: 'labels', labels: { pool: 'gpu' } },
}
const FAST: PoolSelection = {
  name: 'fast',
  type: 'worker',
  select: { kind: 'labels', labels: { pool: 'gpu', disk: 'nvme' } },
}
const ETCD: PoolSelection = {
  name: 'etcd',
  type: 'etcd',
  select: { kind: 'machines', names: ['e-1', 'e-2'] },
}

const control = (name: string) => aNode(name, { controlPlane: true })
const gpu = (name: string) => aNode(name, { labels: { pool: 'gpu' } })
const machinesOf = (nodes: readonly NodeRecord[]) => nodes.map((node) => aMachine(node.name))

/** Returns the names of the nodes in each pool. */
function poolsIn({ members }: Membership): Record<string, string[]> {
  const pools: Record<string, string[]> = {}
  for (const member of members) pools[member.pool] = [...(pools[member.pool] ?? []), nameOf(member)]
  return pools
}

function problemsIn(found: Membership): string[] {
  return found.problems.map(({ where, what }) => `${where} ${what}`)
}

describe('the assignment of nodes to pools', () => {
  const nodes = [control('cp-1'), gpu('g-1'), aNode('w-10'), aNode('w-2')]

  it.each<[string, PoolSelection[], Record<string, string[]>, string[]]>([
    [
      'a control pool by role, and a worker pool for all other nodes',
      [CONTROL, REST],
      { control: ['cp-1'], worker: ['g-1', 'w-2', 'w-10'] },
      [],
    ],
    ['one pool by label, and all other nodes in no pool', [GPU], { gpu: ['g-1'] }, ['cp-1', 'w-2', 'w-10']],
    [
      'only a worker pool without a selector, which never includes control nodes',
      [REST],
      { worker: ['g-1', 'w-2', 'w-10'] },
      ['cp-1'],
    ],
    ['a node must have all labels of a selector', [FAST], {}, ['cp-1', 'g-1', 'w-2', 'w-10']],
    ['without pools, all nodes are in no pool', [], {}, ['cp-1', 'g-1', 'w-2', 'w-10']],
  ])('CKS-00 follows the selectors of the pools: %s', (_, pools, expected, outsiders) => {
    const found = membership(pools, nodes, machinesOf(nodes))

    expect(poolsIn(found)).toEqual(expected)
    expect(found.outsiders.map((node) => node.name)).toEqual(outsiders)
    expect(found.problems).toEqual([])
    expect(found.unclaimed).toEqual([])
  })

  it('CKS-00 ignores nodes in no pool, even if they have no machine or two machines', () => {
    const outsiders = [aNode('o-1'), aNode('o-2')]
    const machines = [aMachine('o-2'), aMachine('o-2', { id: 'second' })]

    expect(membership([GPU], outsiders, machines)).toEqual({
      members: [],
      outsiders,
      unclaimed: [],
      problems: [],
    })
  })

  it('CKS-00 ignores the stopped machines of a group that has no Node in this cluster', () => {
    const [ours, parked, foreign] = [
      aMachine('w-1', { group: inGroup() }),
      aMachine('w-2', { group: inGroup(), power: 'stopped' }),
      aMachine('other-1', { group: inGroup({ id: 'other' }), power: 'stopped' }),
    ]

    const found = membership([REST], [aNode('w-1')], [ours, parked, foreign])

    expect(poolsIn(found)).toEqual({ worker: ['w-1', 'w-2'] })
    expect([found.unclaimed, found.problems]).toEqual([[foreign], []])
  })

  it('CKS-00 accepts external etcd machines without a Node, running or stopped', () => {
    const machines = [aMachine('e-1'), aMachine('e-2', { power: 'stopped' })]

    const found = membership([ETCD], [], machines)

    expect(found.members).toEqual(machines.map((machine) => ({ pool: 'etcd', type: 'etcd', machine, node: null })))
    expect(found.problems).toEqual([])
  })

  it('CKS-00 combines an etcd machine and its Node into one member', () => {
    const machines = [aMachine('e-1'), aMachine('e-2')]

    const found = membership([ETCD], [aNode('e-1')], machines)

    expect(found.members.map(({ machine, node }) => [machine.name, node?.name ?? null])).toEqual([
      ['e-1', 'e-1'],
      ['e-2', null],
    ])
    expect(problemsIn(found)).toEqual([])
  })
})

describe('the match between a node and its machine', () => {
  const ARM = '/subscriptions/x/resourceGroups/RG-Prod/providers/Microsoft.Compute'

  it.each<[string, Partial<NodeRecord>, Partial<Machine>]>([
    ['CKS-00 uses the providerID', { providerId: 'sim://1' }, { providerId: 'sim://1' }],
    [
      'B22 ignores the letter case of the providerID',
      { providerId: `azure://${ARM.toLowerCase()}/virtualMachineScaleSets/pool/virtualMachines/11` },
      { providerId: `azure://${ARM}/virtualMachineScaleSets/pool/virtualMachines/11` },
    ],
    [
      'B22 ignores different names if the providerID is the same',
      { name: 'pool00000b', providerId: 'azure://11' },
      { name: 'pool_11', providerId: 'azure://11' },
    ],
    [
      'CKS-00 uses the name if both have no providerID',
      { name: 'w-1', providerId: null },
      { name: 'w-1', providerId: null },
    ],
    [
      'CKS-00 uses the name if only the machine has no providerID',
      { name: 'w-1', providerId: 'k3s://w-1' },
      { name: 'w-1', providerId: null },
    ],
  ])('%s', (_, node, machine) => {
    const found = membership([REST], [aNode('w-1', node)], [aMachine('w-1', machine)])

    expect(found.problems).toEqual([])
    expect(found.members.map((member) => member.machine.name)).toEqual([machine.name ?? 'w-1'])
  })

  it('CKS-00 does not use the name if the provider has providerIDs', () => {
    const matched = matchMachines([aNode('w-1', { providerId: null })], [aMachine('w-1')])

    expect(matched.get('w-1')).toEqual([])
  })

  it('B22 works if instance ids, computer names and node names all differ', () => {
    // The last six characters of each computer name are the instance id in base 36. For example, `00000a` is instance
    // 10.
    const ids = { '000009': 9, '00000a': 10, '00000b': 11, '00000z': 35, '000010': 36 }
    const nodes = Object.entries(ids).map(([suffix, id]) =>
      aNode(`pool${suffix}`, { providerId: `azure:///rg-prod/pool/${id}` }),
    )
    const machines = Object.values(ids).map((id) =>
      aMachine(`pool_${id}`, { providerId: `azure:///RG-Prod/pool/${id}` }),
    )

    const { members, problems } = membership([REST], nodes, machines)

    expect(problems).toEqual([])
    expect(Object.fromEntries(members.map(({ node, machine }) => [node?.name, machine.name]))).toEqual({
      pool000009: 'pool_9',
      pool00000a: 'pool_10',
      pool00000b: 'pool_11',
      pool00000z: 'pool_35',
      pool000010: 'pool_36',
    })
  })
})

describe('a cluster that noderoll refuses to roll', () => {
  it.each<[string, PoolSelection[], NodeRecord[], Machine[], string[]]>([
    [
      'CKS-00 a node in two pools',
      [GPU, FAST],
      [aNode('g-1', { labels: { pool: 'gpu', disk: 'nvme' } })],
      [aMachine('g-1')],
      ['node g-1 is in 2 pools: gpu, fast'],
    ],
    [
      'CKS-00 a control node that is also in another pool',
      [CONTROL, GPU],
      [aNode('cp-1', { controlPlane: true, labels: { pool: 'gpu' } })],
      [aMachine('cp-1')],
      ['node cp-1 is in 2 pools: control, gpu'],
    ],
    [
      'CKS-00 a pool node without a machine',
      [REST],
      [aNode('w-1', { providerId: 'sim://gone' })],
      [],
      ['node w-1 has no machine at the provider (providerID sim://gone)'],
    ],
    [
      'CKS-00 a pool node without a providerID, if its machine has one',
      [REST],
      [aNode('w-1', { providerId: null })],
      [aMachine('w-1', { power: 'stopped' })],
      ['node w-1 has no machine at the provider (providerID missing)'],
    ],
    [
      'CKS-00 a node that has joined since the list of hosts was written',
      [REST],
      [aNode('w-1'), aNode('w-2')],
      [aMachine('w-1', { providerId: null, host: onHost({ role: 'worker' }) })],
      ['node w-2 has no host in the spec or the inventory'],
    ],
    [
      'CKS-00 a pool node with two machines',
      [REST],
      [aNode('w-1')],
      [aMachine('w-1'), aMachine('copy', { providerId: 'SIM://W-1' })],
      ['node w-1 has 2 machines at the provider (providerID sim://w-1)'],
    ],
    [
      'B22 a running machine without a Node',
      [REST],
      [],
      [aMachine('pool_11')],
      ['machine pool_11 has no Node in the cluster, but it is running'],
    ],
    [
      'CKS-00 a starting machine without a Node',
      [REST],
      [],
      [aMachine('w-1', { power: 'starting' })],
      ['machine w-1 has no Node in the cluster, but it is starting'],
    ],
    [
      'CKS-00 a machine of unknown power without a Node',
      [REST],
      [],
      [aMachine('w-1', { power: 'unknown' })],
      ['machine w-1 has no Node in the cluster, and the provider does not report whether it is running'],
    ],
    [
      'CKS-00 an etcd machine that the provider does not know',
      [ETCD],
      [],
      [aMachine('e-1')],
      ['pools.etcd.select.machines contains e-2, but the provider does not list this machine'],
    ],
    [
      'CKS-00 a node without the control-plane role in a control pool',
      [{ name: 'masters', type: 'control', select: { kind: 'labels', labels: { pool: 'gpu' } } }],
      [gpu('g-1')],
      [aMachine('g-1')],
      ['node g-1 has no control-plane role, but pool masters has the type control'],
    ],
    [
      'B07 a running control machine without a Node',
      [CONTROL],
      [control('cp-1'), control('cp-2')],
      [aMachine('cp-1'), aMachine('cp-2'), aMachine('cp-3')],
      ['machine cp-3 has no Node in the cluster, but it is running'],
    ],
  ])('%s', (_, pools, nodes, machines, expected) => {
    expect(problemsIn(membership(pools, nodes, machines))).toEqual(expected)
  })

  it('CKS-00 two Nodes on one machine, which would be stopped twice', () => {
    const nodes = [aNode('w-1', { providerId: 'sim://1' }), aNode('w-1-new', { providerId: 'sim://1' })]

    const found = problemsIn(membership([REST], nodes, [aMachine('w-1', { providerId: 'sim://1' })]))

    expect(found.join(' ')).toContain('w-1-new')
  })

  it('CKS-00 a control-plane node in a worker pool, which would skip the quorum check', () => {
    const linux: PoolSelection = {
      name: 'linux',
      type: 'worker',
      select: { kind: 'labels', labels: { os: 'linux' } },
    }
    const nodes = [aNode('cp-1', { controlPlane: true, labels: { os: 'linux' } })]

    const found = problemsIn(membership([linux], nodes, machinesOf(nodes)))

    expect(found.join(' ')).toContain('cp-1')
  })

  it('CKS-00 several problems are reported at once, each with a fix', () => {
    const nodes = [
      aNode('g-1', { labels: { pool: 'gpu', disk: 'nvme' } }),
      aNode('g-2', { labels: { pool: 'gpu' }, providerId: 'sim://gone' }),
      aNode('g-3', { labels: { pool: 'gpu' } }),
    ]
    const machines = [
      aMachine('g-1'),
      aMachine('g-3'),
      aMachine('g-3', { id: 'second' }),
      aMachine('e-1'),
      aMachine('g-4'),
    ]

    const { problems } = membership([GPU, FAST, ETCD], nodes, machines)

    expect(problems.map(({ where }) => where)).toEqual([
      'node g-1',
      'node g-2',
      'node g-3',
      'machine g-4',
      'pools.etcd.select.machines',
    ])
    expect(problems.filter(({ fix }) => fix === '')).toEqual([])
  })
})

describe('a stopped machine whose Node was deleted', () => {
  const stopped = aMachine('w-1', { power: 'stopped' })

  it('B11 belongs to the worker pool without a selector, so noderoll can start it', () => {
    const found = membership([CONTROL, REST], [], [stopped])

    expect(found).toEqual({
      members: [{ pool: 'worker', type: 'worker', machine: stopped, node: null }],
      outsiders: [],
      unclaimed: [],
      problems: [],
    })
  })

  it('CKS-00 is ignored if no pool can claim it, and does not block the rollout', () => {
    const found = membership([GPU], [], [stopped])

    expect(found).toEqual({ members: [], outsiders: [], unclaimed: [stopped], problems: [] })
  })
})
