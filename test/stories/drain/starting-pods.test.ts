import { expect, it } from 'vitest'
import { playDrains } from './case.ts'

it.each([
  ['after their evictions', 2],
  ['before their evictions', 1],
])('a drain starts at most 110 successors at a time %s', async (_, replicas) => {
  const placesOf = (at: number) => [`w-${(at % 2) + 1}`, `w-${(at % 3) + 3}`].slice(0, replicas)
  const apps = Array.from({ length: 120 }, (_, at) => ({ name: `app${at}`, on: placesOf(at), start: 60 }))
  const steps = [{ do: 'drain', asked: { names: ['w-1', 'w-2'] } }] as const

  const [end] = await playDrains({ apps, nodes: 5, room: 200, steps, hasNoControl: true })

  const times = end.moves.map(({ at }) => at)
  const inFirstWave = times.filter((at) => at < Math.min(...times) + 20)
  expect([end.type, times.length, inFirstWave.length], end.said).toEqual(['done', 120, 110])
})
