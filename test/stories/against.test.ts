import { beforeEach, expect, it } from 'vitest'
import { isInHistory, LAST_RELEASE } from '../compatibility/releases.ts'
import { compareWith } from './against.ts'
import { upTo } from './in-threads.ts'
import { commitOf, sourceOf } from './other-version.ts'
import { worseSteps } from './year/compare-years.ts'
import { YearPlayer } from './year/player.ts'
import type { Year } from './year/step.ts'

const DRAW = { seed: 1, stories: upTo(40), years: upTo(4), threads: 2 }

beforeEach(async ({ skip }) => {
  if (!(await isInHistory('581fa097'))) skip('the git history lacks the releases; run git fetch --unshallow')
})

it('is no worse than the last release, apart from the accepted differences', { timeout: 1_800_000 }, async () => {
  const { worse, figures } = await compareWith(commitOf(LAST_RELEASE), DRAW)

  expect(figures.counts.stories).toBe(DRAW.stories.length)
  expect(worse, 'read each with --show or --show-year (test/stories/README.md#change-a-rule)').toEqual([])
})

it('plays the code of the named releases, and so finds where 0.11.0 is worse than 0.10.0', async () => {
  const year: Year = {
    sizes: ['small', 'small', 'small'],
    steps: [{ do: 'init' }, { do: 'grow disks', to: 200, fields: { limit: 1 } }, { do: 'undo' }],
  }
  const playWith = async (version: string) => {
    const player = new YearPlayer(await sourceOf(commitOf(version)))
    return player.play(year).finally(() => player.close())
  }

  expect(worseSteps(year, await playWith('0.10.0'), await playWith('0.11.0'))).toEqual([
    expect.stringMatching(/^step 3 \(undo\): end: SettingsRefused instead of done/),
  ])
})

it.each(['0.9.0', '7.0.0', 'no-such-branch', '--all'])('names the releases that it can play instead of %s', (name) => {
  expect(() => commitOf(name)).toThrow(/0\.10\.0, 0\.11\.0, 0\.12\.0/)
})
