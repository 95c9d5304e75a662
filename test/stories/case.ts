import { expect, onTestFailed } from 'vitest'
import { Player } from './player.ts'
import type { End, Story } from './story.ts'
import { tell } from './tell.ts'

const player = new Player()

/** Plays a fixed story. It fails at each wrong end that no stated limit explains. */
export async function play(story: Story): Promise<readonly End[]> {
  const { ends, timeline } = await player.play(story)
  onTestFailed(() => console.error([...timeline, tell(story, ends)].join('\n')))
  expect(ends.flatMap(({ wrongs }) => wrongs).filter(({ cause }) => cause === undefined)).toEqual([])
  return ends
}

/** For a rule that the test pod would come before. */
export const NO_TEST_POD = { verify: { testPod: false } }
/** For a rule about an eviction that `drain.startFirst` would avoid. */
export const EVICTS_FIRST = { drain: { startFirst: [] } }
