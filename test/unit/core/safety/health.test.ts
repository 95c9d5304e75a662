import { describe, expect, it } from 'vitest'
import type { EtcdView } from '../../../../src/core/model/etcd.ts'
import type { Member } from '../../../../src/core/model/member.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import { brokenNodes, capacityOf, whyUnhealthy } from '../../../../src/core/safety/health.ts'
import {
  aControl,
  aMachine,
  aNode,
  anEtcd,
  aVoter,
  aWorker,
  CORDONED_BY_US,
  etcdOf,
  several,
  someMarks,
} from '../../../support/builders.ts'

const down = (name: string) => aVoter(name, { health: 'unhealthy' })

describe('the cluster health check', () => {
  it.each<[string, Member[], NodeRecord[], string[]]>([
    ['all machines and nodes are healthy', several(2, aWorker, 'w'), [], []],
    ['a cordon by another client is no problem', [aWorker('w-1', { node: { unschedulable: true } })], [], []],
    [
      'a machine is stopped',
      [aWorker('w-1', { machine: { power: 'stopped' }, node: { ready: 'notReady' } })],
      [],
      ['the machine of w-1 is stopped'],
    ],
    [
      'an unknown power state is a problem',
      [aWorker('w-1', { machine: { power: 'unknown' } })],
      [],
      ['the provider does not report whether the machine of w-1 is running'],
    ],
    ['a node is not ready', [aWorker('w-1', { node: { ready: 'notReady' } })], [], ['node w-1 is not ready']],
    [
      'an unknown readiness is a problem',
      [aWorker('w-1', { node: { ready: 'unknown' } })],
      [],
      ['node w-1 has stopped reporting its status'],
    ],
    ['a worker has no Node', [aWorker('w-1', { node: null })], [], ['machine w-1 has no Node']],
    ['an external etcd machine needs no Node', [anEtcd('e-1')], [], []],
    [
      'a node still has noderoll annotations',
      [aWorker('w-1', { node: { marks: CORDONED_BY_US } })],
      [],
      ['node w-1 still has noderoll annotations'],
    ],
    [
      'a node has an unreadable annotation of noderoll',
      [aWorker('w-1', { node: { marks: someMarks({ unreadable: ['noderoll.io/acting'] }) } })],
      [],
      ['node w-1 still has noderoll annotations'],
    ],
    [
      'a node in no pool still has noderoll annotations',
      [],
      [aNode('o-1', { marks: CORDONED_BY_US })],
      ['node o-1 still has noderoll annotations'],
    ],
    ['a node in no pool is not ready, which is no problem', [], [aNode('o-1', { ready: 'notReady' })], []],
    [
      'all problems are reported together',
      [
        aWorker('w-1', { machine: { power: 'stopped' }, node: { marks: CORDONED_BY_US } }),
        aWorker('w-2', { node: { ready: 'unknown' } }),
      ],
      [],
      [
        'the machine of w-1 is stopped',
        'node w-1 still has noderoll annotations',
        'node w-2 has stopped reporting its status',
      ],
    ],
  ])('CKS-21 examines machines and nodes: %s', (_, members, outsiders, expected) => {
    expect(whyUnhealthy({ members, outsiders }, null)).toEqual(expected)
  })

  it.each<[string, Member[], EtcdView, string[]]>([
    ['all voters are healthy', several(3, aControl, 'cp'), etcdOf(['cp-1', 'cp-2', 'cp-3']), []],
    ['two of three voters are healthy', several(3, aControl, 'cp'), etcdOf(['cp-1', 'cp-2', down('cp-3')]), []],
    [
      'only one of three voters is healthy',
      several(3, aControl, 'cp'),
      etcdOf(['cp-1', down('cp-2'), aVoter('cp-3', { learner: true })]),
      ['etcd needs 2 of 3 voters to be healthy, but has only 1 (cp-2 is unhealthy, cp-3 is a learner)'],
    ],
    [
      'one of two expected voters is missing',
      several(2, aControl, 'cp'),
      etcdOf(['cp-1']),
      ['etcd needs 2 of 2 voters to be healthy, but has only 1 (cp-2 is missing from the member list)'],
    ],
    [
      'with external etcd, control nodes do not count as voters',
      [...several(3, anEtcd, 'e'), ...several(2, aControl, 'cp')],
      etcdOf(['e-1', 'e-2', down('e-3')]),
      [],
    ],
    [
      'the member list is unknown',
      several(3, aControl, 'cp'),
      { kind: 'unknown', why: 'timed out' },
      ['could not read the etcd members: timed out'],
    ],
    [
      'voters that only etcd lists count, too',
      several(3, aControl, 'cp'),
      etcdOf(['cp-1', 'cp-2', down('cp-3'), down('x-1'), down('x-2')]),
      [
        'etcd needs 3 of 5 voters to be healthy, but has only 2 (cp-3 is unhealthy, x-1 is unhealthy, x-2 is unhealthy)',
      ],
    ],
  ])('CKS-21 requires an etcd quorum: %s', (_, members, etcd, expected) => {
    expect(whyUnhealthy({ members, outsiders: [] }, etcd)).toEqual(expected)
  })
})

describe('the capacity of a cluster', () => {
  it('CKS-21 is the sum of the CPU and memory of all its machines, running or stopped', () => {
    const machines = [
      aMachine('w-1', { cpu: 4, memoryMiB: 8192 }),
      aMachine('w-2', { cpu: 8, memoryMiB: 16_384, power: 'stopped' }),
    ]

    expect(capacityOf(machines)).toEqual({ machines: 2, cpu: 12, memoryMiB: 24_576 })
    expect(capacityOf([])).toEqual({ machines: 0, cpu: 0, memoryMiB: 0 })
  })

  it.each([{ cpu: null }, { memoryMiB: null }])('CKS-21 is unknown if one machine has %o', (unknown) => {
    expect(capacityOf([aMachine('w-1', {}), aMachine('w-2', unknown)])).toBeNull()
  })
})

it.each([
  ['node.kubernetes.io/disk-pressure:NoSchedule', 1],
  ['example.com/team:NoSchedule', 0],
])('CKS-21 the taint %s causes %i alerts', (taint, count) => {
  expect(whyUnhealthy({ members: [aWorker('w-1', { node: { taints: [taint] } })], outsiders: [] }, null)).toHaveLength(
    count,
  )
})

it('does not count a changed node as broken while an autoscaler removes it', () => {
  expect(brokenNodes([aWorker('w-1', { node: { ready: 'notReady', busyWith: 'cluster-autoscaler' } })])).toEqual([])
})
