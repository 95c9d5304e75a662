import { describe, expect, it } from 'vitest'
import { lastProgressOf } from '../../../../src/core/change/progress-age.ts'
import { type Change, newChange } from '../../../../src/core/model/change.ts'
import { keyOf } from '../../../../src/core/model/machine-key.ts'

const day = (number: number): string => `2026-03-0${number}T00:00:00.000Z`
const [FIRST, SECOND, SPARE] = [keyOf('w-1'), keyOf('w-2'), keyOf('spare')]
/** It has reached one machine on day 2, and its retry has ended on day 5. */
const RETRIED: Change = {
  ...newChange('worker', 'reboot', day(1)),
  due: { [FIRST]: '', [SECOND]: '' },
  touched: [FIRST],
  touchedAt: day(2),
  progress: { machines: 1, at: day(2) },
  workedAt: day(5),
}
const FURTHER = { touched: [FIRST, SECOND], touchedAt: day(4) }

describe('the time of the last progress', () => {
  it.each<[string, Partial<Change>, number]>([
    ['a retry that touches nothing', {}, 2],
    ['a retry that fails at the same machine, or whose stop is refused', { touchedAt: day(4) }, 2],
    ['a retry that only adds a spare', { touched: [FIRST, SPARE], touchedAt: day(4) }, 2],
    ['a retry that only gets an approval', { approvals: [{ stage: '2', by: 'ops', at: day(4) }] }, 2],
    ['a retry that reaches a further machine', FURTHER, 4],
    [
      'an approval under version 0.4.0',
      {
        progress: undefined,
        touchedAt: undefined,
        workedAt: undefined,
        approvals: [4, 3].map((at) => ({ stage: '2', by: 'ops', at: day(at) })),
      },
      4,
    ],
    ['a rollout of version 0.5.0', { progress: undefined, touchedAt: undefined }, 5],
  ])('after %s', (_, fields, expected) => {
    const change = { ...RETRIED, ...fields }

    expect(lastProgressOf(change, [change])).toBe(day(expected))
  })

  it.each([
    ['the same rollout', day(5), 4],
    ['another rollout', day(6), 2],
  ])('if %s gets further in another pool', (_, workedAt, expected) => {
    expect(lastProgressOf(RETRIED, [RETRIED, { ...RETRIED, ...FURTHER, pool: 'gpu', workedAt }])).toBe(day(expected))
  })
})
