import { expect, it } from 'vitest'
import { nodesByZone, zoneLosses } from '../../../../../src/core/groups/zone-losses.ts'
import { newChange } from '../../../../../src/core/model/change.ts'
import type { Member } from '../../../../../src/core/model/member.ts'
import { type Layout, membersOf } from './zone-model.ts'

const RAISE = 'If its pods need more, raise the capacity: Azure adds instances to the zone with the fewest'
const RETRY = 'Its instance workers-z1-0n runs no node: fix the cause, and start the rollout again'
const NOT_JOINED = membersOf(['n', 'n']).map((one, at) => (at === 0 ? { ...one, node: null } : one))

it.each<[string, Layout | undefined, Member[], string[]]>([
  ['no zone that was empty before', ['oo', 'o', ''], membersOf(['nn', 'n', '']), []],
  [
    'a smaller zone',
    ['oo', 'oo'],
    membersOf(['nnn', 'n']),
    [`zone z2 of scale set workers has 1 node, and had 2 before the change. ${RAISE}`],
  ],
  [
    'a zone whose instance has no Node',
    ['o', 'o'],
    NOT_JOINED,
    [`zone z1 of scale set workers has 0 nodes, and had 1 before the change. ${RETRY}`],
  ],
  [
    'an empty zone if an older version began the change',
    undefined,
    membersOf(['nn', 'n', '']),
    [`zone z3 of scale set workers has 0 nodes. ${RAISE}`],
  ],
])('VMSS-15 the result names %s', (_, before, members, losses) => {
  const zoneNodes = before && nodesByZone(membersOf(before))
  const change = { ...newChange('worker', 'settings', ''), groups: ['workers'], zoneNodes }

  expect(zoneLosses(change, members)).toEqual(losses)
})
