// Gives a story the spec that `init` writes, and what that spec meets in real clusters.

import type { Dice } from './dice.ts'
import { DNS } from './draw-test-pod.ts'
import { NEW_SIZE } from './sizes.ts'
import type { App, Run, Story } from './story.ts'

export const MANY_NODES = 12

export function withInit(story: Story, { chance, pick }: Dice): Story {
  const { nodes = 3, apps, network, room, bad, runs = [], spec = {} } = story
  const kept = chance(0.25) && pick(1, 2, 2)
  const isLarge = nodes >= MANY_NODES
  const further: App[] = [...(network ? [] : [DNS]), ...(isLarge ? [{ name: 'crowd', replicas: nodes }] : [])]
  const corrects = bad !== undefined && chance(0.25)
  const correction: Run = { onlyAfter: 'stop', size: 'huge' }
  return {
    ...story,
    init: true,
    nodes: nodes + (kept ?? 0),
    kept,
    room: room && room + further.length,
    apps: [...apps, ...further],
    network: network ?? {},
    atOnce: undefined,
    spec: { stages: Reflect.get(spec, 'stages') },
    bad: corrects ? { ...bad, size: NEW_SIZE } : bad,
    runs: corrects ? [...runs.filter(({ onlyAfter }) => onlyAfter !== 'stop'), correction] : runs,
  }
}
