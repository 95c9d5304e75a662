import { expect, it } from 'vitest'
import { upTo } from '../in-threads.ts'
import { drainFiguresOf } from './figures.ts'

const [SEED, COUNT] = [1, 100]
/** Lower a count if a change improves it. A change that raises one must show a greater gain on more stories. */
const MOST = {
  moves_unexplained: 0,
  moves_false_all_clears: 0,
  moves_needless_stops: 2,
  moves_limits_broken: 0,
  drains_unexplained: 0,
  drains_needless_stops: 1,
  drains_limits_broken: 0,
}

it(`has no more wrong ends in ${COUNT} moves and drains`, { timeout: 600_000 }, async () => {
  const { counts, reports } = await drainFiguresOf(SEED, upTo(COUNT), 2)

  expect(counts['moves_verdict: all-clear']).toBeGreaterThan(COUNT / 5)
  expect(counts['moves_verdict: stop at a bad pool']).toBeGreaterThan(COUNT / 10)
  expect(counts['drains_verdict: drained']).toBeGreaterThan(COUNT / 10)
  for (const [name, most] of Object.entries(MOST)) {
    const stories = reports.filter(({ figures }) => figures.includes(name)).map(({ text }) => text)
    expect.soft(counts[name], [name, ...stories].join('\n\n')).toBeLessThanOrEqual(most)
  }
})
