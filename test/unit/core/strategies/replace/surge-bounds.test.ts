import { describe, expect, it } from 'vitest'
import type { MaxUnavailable } from '../../../../../src/core/model/pool.ts'
import { poolProblems, surgeBounds } from '../../../../../src/core/strategies/replace/surge-bounds.ts'
import { aPool, aWorker, several } from '../../../../support/builders.ts'

describe('the limits of a pool whose machines are replaced', () => {
  it.each<[string, MaxUnavailable, MaxUnavailable, number, { surge: number; unavailable: number }]>([
    ['numbers', { count: 2 }, { count: 1 }, 5, { surge: 2, unavailable: 1 }],
    ['a surge percentage is rounded up', { percent: 10 }, { count: 0 }, 5, { surge: 1, unavailable: 0 }],
    ['an unavailable percentage is rounded down', { count: 1 }, { percent: 39 }, 5, { surge: 1, unavailable: 1 }],
    ['rounding alone makes maxUnavailable 0', { percent: 1 }, { percent: 19 }, 5, { surge: 1, unavailable: 0 }],
    ['a percentage that gives a whole number', { percent: 29 }, { percent: 7 }, 100, { surge: 29, unavailable: 7 }],
    ['100%', { percent: 100 }, { percent: 100 }, 3, { surge: 3, unavailable: 3 }],
    ['numbers above the size of the pool are reduced', { count: 9 }, { count: 9 }, 4, { surge: 4, unavailable: 4 }],
    ['no surge', { count: 0 }, { count: 1 }, 4, { surge: 0, unavailable: 1 }],
    ['an empty pool', { count: 1 }, { percent: 10 }, 0, { surge: 0, unavailable: 0 }],
  ])('VMSS-02 come from maxSurge and maxUnavailable: %s', (_, maxSurge, maxUnavailable, machines, expected) => {
    const pool = aPool('worker', { limits: { maxSurge, maxUnavailable } })

    expect(surgeBounds(pool, machines)).toEqual({ wanted: machines, ...expected })
    expect(poolProblems(pool, several(machines, aWorker, 'w'))).toEqual([])
  })

  it.each<[string, MaxUnavailable, MaxUnavailable, number, string]>([
    [
      'both numbers are 0',
      { count: 0 },
      { count: 0 },
      5,
      'noderoll cannot replace the 5 machines of the pool, because maxSurge (0) and maxUnavailable (0) both allow 0 machines. Increase one of them',
    ],
    [
      'rounding makes maxUnavailable 0',
      { percent: 0 },
      { percent: 50 },
      1,
      'noderoll cannot replace the only machine of the pool, because maxSurge (0%) and maxUnavailable (50%) both allow 0 machines. Increase one of them',
    ],
  ])('VMSS-02 are refused if they allow no replacement: %s', (_, maxSurge, maxUnavailable, machines, why) => {
    const pool = aPool('worker', { limits: { maxSurge, maxUnavailable } })

    expect(poolProblems(pool, several(machines, aWorker, 'w'))).toMatchObject([{ what: why }])
  })
})
