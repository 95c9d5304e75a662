import { expect, onTestFailed } from 'vitest'
import { DrainPlayer, tellDrains } from './player.ts'
import type { DrainEnd, DrainStory } from './story.ts'

const player = new DrainPlayer()

/** Plays a fixed story. It fails at each wrong end that no stated limit explains. */
export async function playDrains(story: DrainStory): Promise<[DrainEnd, ...DrainEnd[]]> {
  const { ends, timeline } = await player.play(story)
  onTestFailed(() => console.error([...timeline, tellDrains(story, ends)].join('\n')))
  expect(ends.flatMap(({ wrongs }) => wrongs).filter(({ cause }) => cause === undefined)).toEqual([])
  return ends as [DrainEnd, ...DrainEnd[]]
}
