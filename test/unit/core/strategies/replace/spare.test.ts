import { describe, expect, it } from 'vitest'
import type { Member } from '../../../../../src/core/model/member.ts'
import {
  isInService,
  mustWaitForSpare,
  whyNotReplaced,
} from '../../../../../src/core/strategies/replace/replace-pool.ts'
import { aWorker, inGroup, OLD_IMAGE, several } from '../../../../support/builders.ts'
import { aReplacePool, CORDONED, NOT_READY } from './replace-pools.ts'

const W = several(3, aWorker, 'w')
const LEAVING = aWorker('w-4')
const STARTING = aWorker('new-1', { node: null })
const READY = aWorker('new-1')

describe('a node in service', () => {
  it.each<[string, Member, boolean]>([
    ['a Ready node', aWorker('w'), true],
    ['a Ready node that another client has cordoned', aWorker('w', { node: { unschedulable: true } }), true],
    ['a node that noderoll has cordoned', aWorker('w', CORDONED), false],
    ['a node that is not Ready', aWorker('w', NOT_READY), false],
    ['a machine without a Node', STARTING, false],
    ['a Ready node whose machine is being deleted', aWorker('w', { machine: { operation: 'deleting' } }), false],
    ['a Ready node whose machine gets a disk', aWorker('w', { machine: { operation: 'updating' } }), true],
    ['a Ready node whose machine is still being created', aWorker('w', { machine: { operation: 'creating' } }), false],
    ['a new Ready node with an unknown power state', aWorker('w', { machine: { power: 'unknown' } }), false],
    [
      'an old Ready node with an unknown power state',
      aWorker('w', { machine: { power: 'unknown', group: inGroup({ behind: [OLD_IMAGE] }) } }),
      true,
    ],
    [
      'a Ready node that the cloud provider has not initialized',
      aWorker('w', { node: { taints: ['node.cloudprovider.kubernetes.io/uninitialized:NoSchedule'] } }),
      false,
    ],
  ])('VMSS-02 can run pods: %s', (_, member, expected) => {
    expect(isInService(member)).toBe(expected)
  })
})

describe('the wait for a new node before a drain', () => {
  it.each<[string, Parameters<typeof aReplacePool>[0], string | null]>([
    [
      'lasts while the new machine has no Node',
      { others: [...W, STARTING], surging: [LEAVING], surge: 1, wanted: 4 },
      'a new node for w-4: 4 of 4 nodes are in service (not in service: new-1), and maxUnavailable is 0',
    ],
    ['ends when the new node is Ready', { others: [...W, READY], surging: [LEAVING], surge: 1, wanted: 4 }, null],
    ['is not necessary within maxUnavailable', { others: W, direct: [LEAVING], unavailable: 1 }, null],
    [
      'is necessary if another node is down already',
      { others: [...W.slice(1), aWorker('w-1', NOT_READY)], direct: [LEAVING], unavailable: 1 },
      'a new node for w-4: 3 of 4 nodes are in service (not in service: w-1), and maxUnavailable is 1',
    ],
    [
      'does not include broken old nodes, because they wait for their own replacement',
      { others: [...W.slice(1), READY], old: [aWorker('w-1', NOT_READY)], surging: [LEAVING], surge: 1, wanted: 4 },
      null,
    ],
  ])('VMSS-03, B23 %s', (_, situation, expected) => {
    expect(mustWaitForSpare([LEAVING], aReplacePool(situation))?.why ?? null).toBe(expected)
  })

  it('VMSS-03 is not necessary for a broken node', () => {
    const broken = aWorker('w-4', NOT_READY)
    expect(mustWaitForSpare([broken], aReplacePool({ others: W, direct: [broken], surge: 1 }))).toBeNull()
  })

  it('VMSS-03 applies only to the nodes for which there is no spare', () => {
    const pool = aReplacePool({ surging: W, others: [READY], surge: 3, wanted: 3 })
    expect(mustWaitForSpare(W, pool)?.machineIds).toEqual(['id-w-2', 'id-w-3'])
  })
})

describe('the replacement of a deleted machine', () => {
  it.each<[string, Parameters<typeof aReplacePool>[0], string | null]>([
    [
      'is missing while the new machine has no Node',
      { others: [...W, STARTING], deleted: 1, unavailable: 1 },
      '3 of 4 nodes are in service (not in service: new-1)',
    ],
    ['is complete when the new node is Ready', { others: [...W, READY], deleted: 1, unavailable: 1 }, null],
    [
      'does not depend on other deleted machines',
      { others: [...W, READY], deleted: 2, unavailable: 2, wanted: 5 },
      null,
    ],
  ])('VMSS-02 %s', (_, situation, expected) => {
    expect(whyNotReplaced('deleted-0', aReplacePool(situation))).toBe(expected)
  })
})
