import { expect, it } from 'vitest'
import { pollPauseMs, standsStill } from '../../../src/cli/session/poll-pause.ts'
import type { Progress } from '../../../src/core/model/progress.ts'

const HOUR_MS = 3_600_000
const NOW = Date.parse('2026-01-01T00:00:00Z')
const held = (endsInMs: number | null, steps: readonly string[] = []) =>
  ({
    hold: { until: endsInMs === null ? null : new Date(NOW + endsInMs).toISOString() },
    nodes: steps.map((step) => ({ step })),
  }) as unknown as Progress

it.each([
  ['has just begun', 2_000, null, 1_000],
  ['has lasted a minute', 60_000, null, 6_000],
  ['has lasted an hour', HOUR_MS, null, 15_000],
  ['ends in three seconds', HOUR_MS, 3_000, 3_000],
  ['has just ended', HOUR_MS, -2_000, 1_000],
  ['should have ended long ago', HOUR_MS, -HOUR_MS, 15_000],
])('the pause between two queries during a hold that %s', (_, stillForMs, endsInMs, pauseMs) => {
  expect(pollPauseMs(held(endsInMs), stillForMs, NOW)).toBe(pauseMs)
})

it('a rollout stands still only on hold, and only after its nodes have finished', () => {
  expect(standsStill(held(null, ['done', 'quarantined']))).toBe(true)
  expect(standsStill(held(null, ['done', 'drain']))).toBe(false)
  expect(standsStill({ ...held(null), hold: null })).toBe(false)
})
