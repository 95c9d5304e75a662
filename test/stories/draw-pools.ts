// Divides the nodes of a story into several pools, or makes the first three control nodes, too.
import type { Dice } from './dice.ts'
import type { Story } from './story.ts'

const CONTROL_NODES = 3

export function withPools(story: Story, { chance, pick }: Dice): Story {
  const { nodes = 3 } = story
  if (chance(0.3)) return { ...story, control: CONTROL_NODES }
  const count = pick(2, 3)
  const pools = Array.from({ length: count }, (_, at) => Math.floor((nodes + at) / count))
  return { ...story, pools: chance(0.5) ? pools : pools.toReversed() }
}
