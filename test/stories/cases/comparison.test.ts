import { expect, it } from 'vitest'
import { play } from '../case.js'
import { compare, hasSameStories, type Outcome, outcomeOf } from '../comparison.js'
import { storyOf } from '../draw.js'

const USUAL: Outcome = { ...outcomeOf(storyOf(1, 1), [], []), machines: 1 }

it.each<[Partial<Outcome>, string]>([
  [{ figures: ['apps_down'] }, 'apps_down'],
  [{ goodStops: 1 }, 'a further stop of a good change'],
  [{ machines: 2 }, 'the bad change reaches 2 machines instead of 1'],
  [{ downSeconds: 121 }, 'an app is down for 121 s instead of 0 s'],
])('finds a story with %j, although the sums are equal', (more, line) => {
  const bad = { ...USUAL, ...more }

  expect(compare({ 1: USUAL, 2: bad, 3: bad }, { 1: bad, 2: USUAL, 3: bad })).toMatchObject({
    worse: [`story 1: ${line}`],
    better: { length: 1 },
  })
})

it.each([
  [1, 1, true],
  [2, 1, false],
  [1, 2, false],
])('whether seed %i with %i stories can be compared with the first story of seed 1', (seed, count, can) => {
  expect(hasSameStories({ 1: USUAL }, seed, count)).toBe(can)
})

it('counts the outage of a tied pod that waits for the slow end of another', async () => {
  const played = play({
    apps: [
      { name: 'db', pinnedTo: 'w-1' },
      { name: 'slow', pinnedTo: 'w-1', stop: 200 },
    ],
  })

  await expect(played).rejects.toMatchObject({
    actual: [{ kind: 'needless_outages', what: expect.stringMatching(/^db/) }],
  })
})
