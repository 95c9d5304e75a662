import { describe, expect, it } from 'vitest'
import { membership, type PoolSelection } from '../../../src/core/cluster/membership.ts'
import { nameOf } from '../../../src/core/model/member.ts'
import type { NodeRecord } from '../../../src/core/model/node.ts'
import { aMachine, aNode } from '../../support/builders.ts'

const REST: PoolSelection = { name: 'worker', type: 'worker', select: { kind: 'rest' } }
const ETCD: PoolSelection = { name: 'etcd', type: 'etcd', select: { kind: 'machines', names: ['e-1'] } }
const GPU: PoolSelection = {
  name: 'gpu',
  type: 'worker',
  select: { kind: 'labels', labels: { pool: 'gpu' } },
}
const MASTERS: PoolSelection = { ...GPU, name: 'masters', type: 'control' }

describe('the role of a node and the type of its pool', () => {
  it('CKS-00 a worker pool without a selector does not include dedicated etcd nodes', () => {
    const nodes = [
      aNode('rke2-cp-1', { controlPlane: true }),
      aNode('rke2-etcd-1', { etcdRole: true }),
      aNode('rke2-w-1'),
    ]
    const machines = nodes.map(({ name }) => aMachine(name))

    const { members, outsiders, problems } = membership([REST], nodes, machines)

    expect(members.map(nameOf)).toEqual(['rke2-w-1'])
    expect(outsiders.map((node) => node.name)).toEqual(['rke2-cp-1', 'rke2-etcd-1'])
    expect(problems).toEqual([])
  })

  it('CKS-00 an etcd pool selects machines by machine name, not by Node name', () => {
    const nodes = [aNode('node-1', { providerId: 'sim://1' }), aNode('e-1', { providerId: 'sim://2' })]
    const machines = [aMachine('e-1', { providerId: 'sim://1' }), aMachine('w-1', { providerId: 'sim://2' })]

    const { members, problems } = membership([ETCD, REST], nodes, machines)

    expect(members.map((member) => [nameOf(member), member.machine.name, member.pool])).toEqual([
      ['e-1', 'w-1', 'worker'],
      ['node-1', 'e-1', 'etcd'],
    ])
    expect(problems).toEqual([])
  })

  const machine = 'add its machine to select.machines of an etcd pool'

  it.each<[string, PoolSelection, Partial<NodeRecord>, string]>([
    [
      'a dedicated etcd node in a worker pool',
      GPU,
      { etcdRole: true },
      `is a dedicated etcd node, but pool gpu has the type worker; exclude the node from the selector of pool gpu; to roll the node, ${machine}`,
    ],
    [
      'a dedicated etcd node in a control pool',
      MASTERS,
      { etcdRole: true },
      `is a dedicated etcd node, but pool masters has the type control; exclude the node from the selector of pool masters; to roll the node, ${machine}`,
    ],
    [
      'a control-plane node in an etcd pool, because its API server would not be checked',
      ETCD,
      { controlPlane: true, etcdRole: true },
      'is a control-plane node, but pool etcd has the type etcd; correct the type or the selector of pool etcd',
    ],
  ])('CKS-00 refuses %s', (_, pool, node, expected) => {
    const nodes = [aNode('e-1', { labels: { pool: 'gpu' }, ...node })]

    const { problems } = membership([pool], nodes, [aMachine('e-1')])

    expect(problems.map(({ where, what, fix }) => [where, `${what}; ${fix}`])).toEqual([['node e-1', expected]])
  })
})
