import { expect, it } from 'vitest'
import type { NodeRecord } from '../../../../../src/core/model/node.ts'
import {
  groupMembers,
  mayHaveUnknownNode,
  whyNotJoined,
} from '../../../../../src/core/strategies/replace/group-members.ts'
import { aNode, aRecord, aWorker, inGroup } from '../../../../support/builders.ts'

const providerId = 'azure:///w'
const labels = { pool: 'a' }
const POOL = { name: 'a', type: 'worker', select: { kind: 'labels', labels } } as const
const { machine } = aWorker('w', { machine: { name: 'w', group: inGroup(), providerId } })

it.each<[string, NodeRecord, RegExp | null, boolean]>([
  ['is in the pool', aNode('w', { providerId, labels }), null, false],
  ['lacks the label', aNode('w', { providerId, labels: {} }), /lacks the label pool=a/, false],
  ['lacks the providerID', aNode('w', { providerId: null, labels }), /lacks the providerID/, false],
  ['may have another name', aNode('other', { providerId: null }), /has not joined/, true],
  ['does not exist', aNode('other', { providerId: 'azure:///other' }), /has not joined/, false],
])('VMSS-06, VMSS-08 describes a new machine whose Node %s', (_, node, says, isUnknown) => {
  const facts = { machines: [machine], nodes: [node], record: { value: aRecord() } }

  const why = groupMembers('workers', facts).map((member) => whyNotJoined(member, POOL))

  expect(why).toEqual([says && expect.stringMatching(says)])
  expect(mayHaveUnknownNode(machine, facts)).toBe(isUnknown)
})
