import { expect, it } from 'vitest'
import { StartingPods } from '../../../src/activities/drain/starting-pods.ts'
import { timingOf } from '../../../src/core/workloads/pod-health.ts'
import { DEFAULT_POLICY } from '../../../src/core/workloads/workload.ts'
import { aPod } from '../../support/builders.ts'

function roomBeside(count: number, more: object, openNodes = 3): StartingPods {
  const pods = Array.from({ length: count }, () => aPod({ ready: false, ageSeconds: 5, ...more }))
  const starting = new StartingPods()
  const all = { tallies: () => [{ id: 'Deployment shop/web', isTroubled: true }], of: () => pods }
  starting.count(all as never, openNodes, timingOf(DEFAULT_POLICY))
  return starting
}

it.each<[string, StartingPods, number]>([
  ['starting pods take the room', roomBeside(100, {}), 10],
  ['more nodes take more pods', roomBeside(100, {}, 40), 100],
  ['a registry has a limit', roomBeside(0, {}, 5_000), 500],
  ['pods that have long been broken do not count', roomBeside(200, { ageSeconds: 9_000, hasFailed: true }), 110],
])('%s', (_, { room }, expected) => {
  expect(room).toBe(expected)
})

it('an eviction counts before its successor exists, unless it is refused', () => {
  const starting = roomBeside(0, {})

  starting.take()
  starting.take()()

  expect(starting.room).toBe(109)
})
