import { expect, it } from 'vitest'
import { emptiestNodes } from '../../../../src/core/choice/emptiest-nodes.js'
import type { Member } from '../../../../src/core/model/member.js'
import type { NodeRecord } from '../../../../src/core/model/node.js'
import { aNode } from '../../../support/builders.js'

it.each<[string, number[], string[], Partial<NodeRecord>?]>([
  ['a nearly empty node', [9, 6, 1], ['2']],
  ['a small gain', [9, 5, 1], []],
  ['a single node', [0], []],
  ['a large pool', [9, 9, 0, ...Array(18).fill(9)], []],
  ['a cordoned node', [9, 9, 0], [], { unschedulable: true }],
  ['a reserved node', [9, 9, 0], [], { taints: ['gpu:NoSchedule'] }],
  ['a broken node', [9, 9, 0], [], { ready: 'unknown' }],
])('decides which node goes first for %s', (_, pods, first, third = {}) => {
  const due = pods.map((_, at) => ({ pool: 'worker', node: aNode(`${at}`, at === 2 ? third : {}) }) as Member)

  expect(emptiestNodes(due, (name) => pods[Number(name)] ?? 0)).toEqual(first)
})
