import * as fc from 'fast-check'
import type { Story } from './rollout.ts'

export const STORY: fc.Arbitrary<Story> = fc
  .record({
    machines: fc.integer({ min: 1, max: 8 }),
    spares: fc.constantFrom(0, 0, 0, 1, 2),
    surge: fc.integer({ min: 0, max: 3 }),
    unavailable: fc.integer({ min: 0, max: 3 }),
    restores: fc.boolean(),
    lowersLate: fc.boolean(),
    showsOperations: fc.boolean(),
    creations: fc.oneof(
      { weight: 3, arbitrary: fc.constant(['works' as const]) },
      {
        weight: 1,
        arbitrary: fc.array(fc.constantFrom('works', 'works', 'works', 'broken', 'impossible'), { minLength: 1 }),
      },
    ),
    isKilled: fc.boolean(),
    isClear: fc.boolean(),
    choices: fc.array(fc.nat({ max: 16 * 60 }), { maxLength: 300, size: 'max' }),
  })
  .filter(({ surge, unavailable }) => surge + unavailable > 0)
