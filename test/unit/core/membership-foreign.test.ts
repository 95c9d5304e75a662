import { describe, expect, it } from 'vitest'
import { matchMachines, membership, type PoolSelection } from '../../../src/core/cluster/membership.ts'
import { unclaimedNotes, unclaimedWarnings } from '../../../src/core/cluster/unclaimed-machines.ts'
import { sayFinding } from '../../../src/core/findings/finding.ts'
import type { Machine } from '../../../src/core/model/machine.ts'
import type { NodeRecord } from '../../../src/core/model/node.ts'
import { aMachine, aNode, inGroup } from '../../support/builders.ts'

const REST: PoolSelection = { name: 'worker', type: 'worker', select: { kind: 'rest' } }
const NAMED: PoolSelection = { name: 'etcd', type: 'etcd', select: { kind: 'machines', names: ['vm'] } }

describe('a machine without a Node that may not belong to the cluster', () => {
  it.each<[string, Machine['power'], PoolSelection, string[], string]>([
    ['is left out if it is stopped', 'stopped', REST, [], 'unclaimed'],
    ['is left out if it runs', 'running', REST, [], 'unclaimed'],
    ['is left out if its state is unknown', 'unknown', REST, [], 'unclaimed'],
    ['is a member if the spec names it', 'stopped', NAMED, [], 'members'],
    ['is a member if an open change has stopped it', 'stopped', REST, ['vm'], 'members'],
    ['is refused if an open change has touched it, and it runs', 'running', REST, ['vm'], 'problems'],
  ])('CKS-00 %s', (_, power, pool, touched, expected) => {
    const machine = aMachine('vm', { id: 'vm', power, mayBeForeign: true })

    const found = membership([pool], [], [machine], new Set(), new Map(), new Map(touched.map((id) => [id, pool.name])))

    expect(Object.entries(found).flatMap(([list, items]) => (items.length > 0 ? [list] : []))).toEqual([expected])
  })

  it('B11 stays in the pool whose open change has stopped it', () => {
    const control: PoolSelection = { name: 'control', type: 'control', select: { kind: 'controlPlaneRole' } }
    const machine = aMachine('vm', { id: 'vm', power: 'stopped', mayBeForeign: true })

    const { members } = membership([REST, control], [], [machine], new Set(), new Map(), new Map([['vm', 'control']]))

    expect(members).toMatchObject([{ pool: 'control', type: 'control', node: null }])
  })

  it('is named with the remedy for its state', () => {
    const unclaimed = [
      aMachine('old', { power: 'stopped', mayBeForeign: true }),
      aMachine('jump', { mayBeForeign: true }),
      aMachine('parked', { power: 'stopped' }),
    ]

    expect(unclaimedWarnings(unclaimed).map(sayFinding)).toEqual([
      expect.stringMatching(/Node: old\. .*start it.*machines.tag/),
    ])
    expect(unclaimedNotes(unclaimed).map(sayFinding)).toEqual([
      expect.stringContaining('machine parked is stopped'),
      expect.stringMatching(/Node: jump\. .*kubelet.*machines.tag/),
    ])
    expect(unclaimedNotes(unclaimed).map(({ level }) => level)).toEqual(['attention', 'note'])
  })

  it('names machines.scaleSets if its whole scale set has no Node', () => {
    const { problems } = membership([REST], [], [aMachine('build-1', { group: inGroup({ id: 'build' }) })])

    expect(problems).toMatchObject([{ fix: expect.stringContaining('machines.scaleSets') }])
  })
})

describe('the machine of a Node in a cluster without a cloud controller', () => {
  const vm = (name: string, hostName: string): Machine =>
    aMachine(name, { providerId: `azure://${name}`, guest: { hostName, systemUuids: [`uuid-of-${name}`] } })
  const machines = [vm('a', 'w-1'), vm('b', 'twin'), vm('c', 'twin')]

  it.each<[string, string, Partial<NodeRecord>, string[]]>([
    ['has the host name', 'w-1', {}, ['a']],
    ['has the host name, with k3s', 'w-1', { providerId: 'k3s://w-1' }, ['a']],
    ['has the host name, with RKE2', 'w-1', { providerId: 'rke2://w-1', systemUuid: 'UUID-of-a' }, ['a']],
    ['has the host name without the domain, and the UUID', 'w-1.example.org', { systemUuid: 'uuid-of-a' }, ['a']],
    ['has the UUID, whatever the name of the Node is', 'node1', { systemUuid: 'uuid-of-a' }, ['a']],
    ['needs the UUID if only a part of the name is the same', 'w-1.example.org', {}, []],
    ['is not found by the name of the VM', 'a', {}, []],
    ['is not a VM of another cluster with the same host name', 'w-1', { systemUuid: 'other' }, []],
    ['is not found by name if the Node runs at another cloud', 'w-1', { providerId: 'aws:///i-1' }, []],
    ['is not found by name if the Node names another VM', 'w-1', { providerId: 'azure://gone' }, []],
    ['is unclear if two VMs have the host name', 'twin', {}, ['b', 'c']],
    ['is the one with the UUID if two VMs have the host name', 'twin', { systemUuid: 'uuid-of-c' }, ['c']],
  ])('CKS-00 %s', (_, name, changes, expected) => {
    const node = aNode(name, { providerId: null, systemUuid: null, ...changes })

    expect(
      matchMachines([node], machines)
        .get(name)
        ?.map((one) => one.name),
    ).toEqual(expected)
  })
})
