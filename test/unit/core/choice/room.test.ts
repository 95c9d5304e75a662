import { expect, it } from 'vitest'
import { poolsWithSpares } from '../../../../src/core/choice/room.ts'
import type { PoolLimits } from '../../../../src/core/model/pool.ts'
import { aPool, aWorker, inGroup, OLD_IMAGE } from '../../../support/builders.ts'

it.each<[string, boolean, PoolLimits | undefined, boolean]>([
  ['noderoll resizes its machine', false, undefined, false],
  ['noderoll replaces it with the default limits', true, undefined, true],
  ['its pool sets only maxUnavailable', true, { maxUnavailable: { count: 2 } }, true],
  ['its pool allows two more machines', true, { maxSurge: { count: 2 } }, true],
  ['its pool allows a quarter more', true, { maxSurge: { percent: 25 } }, true],
  ['its pool allows no more machines', true, { maxSurge: { count: 0 } }, false],
])('whether a spare brings the room for the pods of a node if %s', (_, isReplaced, limits, gets) => {
  const member = aWorker('w-1', { machine: isReplaced ? { group: inGroup({ behind: [OLD_IMAGE] }) } : {} })
  const pools = [aPool('other', { limits: { maxSurge: { count: 0 } } }), aPool('worker', limits && { limits })]

  expect(poolsWithSpares({ members: [member], pools }).has('worker')).toBe(gets)
})
