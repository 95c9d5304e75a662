import { expect, it } from 'vitest'
import type { PlannedDrain } from '../../../../src/core/forecast/impact-facts.ts'
import { mayGetNode } from '../../../../src/core/forecast/pending-pods.ts'
import type { NodeRecord } from '../../../../src/core/model/node.ts'
import type { PodRecord } from '../../../../src/core/model/pods.ts'
import { aNode, aPod } from '../../../support/builders.ts'

const NO_ROOM = { whyNotReady: 'Unschedulable: 0/3 nodes are available: 3 Insufficient cpu' }
const SIZE = { cpu: 2, memoryMiB: 4096 }
const RESIZE = { newSizes: new Map([['large', SIZE]]) }

it.each<[string, Partial<PodRecord>, Partial<NodeRecord>, Partial<PlannedDrain>, boolean]>([
  ['a reboot', NO_ROOM, {}, {}, false],
  ['a resize, if it lacks room', NO_ROOM, {}, RESIZE, true],
  ['a resize, if it lacks something else', {}, {}, RESIZE, false],
  ['a spare', {}, {}, { hasSpare: true }, true],
  ['a spare with a taint', {}, { taints: ['gpu:NoSchedule'] }, { hasSpare: true }, false],
  ['a repair', {}, { ready: 'unknown', taints: ['node.kubernetes.io/unreachable:NoSchedule'] }, {}, true],
])('whether a Pending pod may get a node by %s', (_, pod, node, drain, may) => {
  const drains = new Map([['w-1', { hasSpare: false, size: SIZE, newSizes: new Map(), ...drain }]])

  expect(mayGetNode(aPod({ nodeName: null, ...pod }), [aNode('w-1', node)], drains)).toBe(may)
})
