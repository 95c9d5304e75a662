import { type KillPoint, PHASES } from '../../support/rollout/kill-point.ts'

/** The activities of a rollout, in order. */
const STEPS = [
  'checkSettings',
  'takeLease',
  'beginRollout',
  'storeSettings',
  'chooseNodes',
  'preflightBatch',
  'cordonNodes',
  'drainNode',
  'stopMachine',
  'resizeMachine',
  'startMachine',
  'verifyHealth',
  'uncordonNode',
  'release',
] as const

/** Maximum time between the start of an activity and the kill of its worker. Most activities take about 60 ms. */
const LONGEST_MS = 60

/** Returns a random number generator (mulberry32) for numbers from 0 to 1. The same seed gives the same numbers. */
export function randomFrom(seed: number): () => number {
  let state = seed >>> 0
  return () => {
    state = (state + 0x6d2b79f5) >>> 0
    let mixed = Math.imul(state ^ (state >>> 15), state | 1)
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61)
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 4294967296
  }
}

/**
 * Gives each group of ten runs all kill points: before, during and after each activity. Sorts the points of each run in
 * the order of the activities, so that the run reaches all its points.
 */
export function deal(runs: number, random: () => number): KillPoint[][] {
  const hands: KillPoint[][] = Array.from({ length: runs }, () => [])
  for (let round = 0; round < Math.max(1, Math.floor(runs / 10)); round++) {
    const points = STEPS.flatMap((activity) =>
      PHASES.map((phase): KillPoint => ({ activity, phase, afterMs: Math.floor(random() * LONGEST_MS) })),
    )
    for (let i = points.length - 1; i > 0; i--) {
      const j = Math.floor(random() * (i + 1))
      const [a, b] = [points[i], points[j]]
      if (a !== undefined && b !== undefined) [points[i], points[j]] = [b, a]
    }
    for (const [index, point] of points.entries()) hands[(round * 10 + (index % 10)) % runs]?.push(point)
  }
  return hands.map((hand) => hand.sort((a, b) => order(a) - order(b)))
}

function order(point: KillPoint): number {
  return STEPS.indexOf(point.activity as (typeof STEPS)[number]) * PHASES.length + PHASES.indexOf(point.phase)
}
