import { describe, expect, it } from 'vitest'
import { pauseBeforeCheck } from '../../../src/core/time/pauses.ts'

/** Simulates a wait of this length. Returns the number of checks, and the delay until noderoll notices the end. */
function wait(lengthMs: number, usualMs: number | null): { readonly checks: number; readonly lateMs: number } {
  let checks = 0
  let waitedMs = 100
  for (; waitedMs < lengthMs; waitedMs += pauseBeforeCheck(waitedMs, usualMs)) checks++
  return { checks, lateMs: waitedMs - lengthMs }
}

describe('the checks during a wait of a minute', () => {
  const unknown = wait(60_000, null)

  it.each([55_000, 60_000, 65_000])('are fewer, and notice the end sooner, if the last wait took %i ms', (usualMs) => {
    const known = wait(60_000, usualMs)

    expect(known.checks).toBeLessThan(0.6 * unknown.checks)
    expect(known.lateMs).toBeLessThan(1_000)
  })

  it.each([null, 1, 1_000, 30_000, 120_000, 3_600_000])(
    'are at most a fifth of the waited time apart if the last wait took %s ms',
    (usualMs) => {
      for (let waitedMs = 125; waitedMs < 60_000; waitedMs += 25)
        expect(pauseBeforeCheck(waitedMs, usualMs)).toBeLessThanOrEqual(waitedMs / 5)
    },
  )
})

it.each([null, 1_000])('pauses after a check that took no time, if the last wait took %s ms', (usualMs) => {
  expect(pauseBeforeCheck(0, usualMs)).toBeGreaterThan(0)
})
