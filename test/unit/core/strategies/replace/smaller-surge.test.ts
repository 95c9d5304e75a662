import { expect, it } from 'vitest'
import type { PoolLimits } from '../../../../../src/core/model/pool.ts'
import { smallerSurge } from '../../../../../src/core/strategies/replace/surge-bounds.ts'

const COUNTS = [{ pool: 'worker', type: 'worker' as const, machines: 10, outOfDate: 10, unavailable: 0 }]

it.each<{ limits: PoolLimits; before?: number; expected: 0 | 1 | null }>([
  { limits: { maxSurge: { count: 3 } }, expected: 1 },
  { limits: { maxSurge: { percent: 30 } }, expected: 1 },
  { limits: { maxSurge: { count: 3 } }, before: 1, expected: null },
  { limits: { maxSurge: { count: 3 }, maxUnavailable: { count: 1 } }, before: 1, expected: 0 },
  { limits: {}, expected: null },
  { limits: { maxUnavailable: { count: 1 } }, expected: 0 },
  { limits: { maxUnavailable: { percent: 9 } }, expected: null },
])('VMSS-11 reduces the surge to $expected without capacity: $limits, now $before', ({ limits, before, expected }) => {
  const position = { maxUnavailable: {}, ...(before === undefined ? {} : { maxSurge: { worker: before } }) }

  expect(smallerSurge({ name: 'worker', limits }, position, COUNTS)).toBe(expected)
})
