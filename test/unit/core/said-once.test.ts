import { describe, expect, it } from 'vitest'
import { membership, type PoolSelection } from '../../../src/core/cluster/membership.ts'
import { sayFinding } from '../../../src/core/findings/finding.ts'
import { saidOnce } from '../../../src/core/findings/said-once.ts'
import { aMachine, aNode } from '../../support/builders.ts'

const names = Array.from({ length: 7 }, (_, index) => `w-${index + 1}`)
const nodes = names.map((name) => aNode(name, { labels: { pool: 'gpu' } }))
const machines = names.map((name) => aMachine(name))
const pool = (type: PoolSelection['type']): PoolSelection => ({
  name: 'gpu',
  type,
  select: { kind: 'labels', labels: { pool: 'gpu' } },
})
const SEVEN = 'each of 7 nodes (w-1, w-2, w-3, w-4, w-5 and 2 more)'

describe('a problem that affects every node of a pool', () => {
  it('CKS-00 is reported once: the pool has the wrong type', () => {
    const { problems } = membership([pool('control')], nodes, machines)

    expect(problems).toHaveLength(7)
    expect(saidOnce('code', problems).map(sayFinding)).toEqual([
      `${SEVEN} has no control-plane role, but pool gpu has the type control; correct the type or the selector of pool gpu`,
    ])
  })

  it('CKS-00 is reported once: the provider has none of the machines', () => {
    const { problems } = membership([pool('worker')], nodes, [])

    expect(saidOnce('code', problems).map(sayFinding)).toEqual([
      `${SEVEN} has no machine at the provider; check the provider options of the spec, the project and rights of its login, and the providerID of the node. If it runs on another platform, leave it out of pools.gpu.select, or use --skip-node (skipNodes)`,
    ])
  })

  it('CKS-00 is reported in detail if it affects one node, and apart from other problems', () => {
    const { problems } = membership([pool('worker')], nodes, [...machines.slice(1), aMachine('x-1')])

    expect(saidOnce('code', problems).map(sayFinding)).toEqual([
      'node w-1 has no machine at the provider (providerID sim://w-1); check the provider options of the spec, the project and rights of its login, and the providerID of the node. If it runs on another platform, leave it out of pools.gpu.select, or use --skip-node (skipNodes)',
      'machine x-1 has no Node in the cluster, but it is running; wait until the machine joins the cluster. If it has joined, check the name and providerID of its Node. If it runs only etcd, list it in an etcd pool. If it is dead, save its data and remove it, or skip it with --skip-node (skipNodes)',
    ])
  })
})

it.each([
  [1, 'w-1'],
  [2, 'w-1, w-2'],
])('the subject of a problem of %i nodes is %s', (count, subject) => {
  const { problems } = membership([pool('worker')], nodes, machines.slice(count))

  expect(saidOnce('code', problems)).toMatchObject([{ subject }])
})
