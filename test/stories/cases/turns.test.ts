import { expect, it } from 'vitest'
import { playDrains } from '../drain/case.ts'
import type { DrainStory } from '../drain/story.ts'
import type { App, LifeEvent } from '../story.ts'

function drainOf(...names: string[]): Pick<DrainStory, 'steps' | 'hasNoControl' | 'isExact'> {
  return { steps: [{ do: 'drain', asked: { names } }], hasNoControl: true, isExact: true }
}

it.each<[string, LifeEvent[]]>([
  ['are unready for the first minute', [{ what: 'outage', at: 0, lasts: 60 }]],
  ['are well', []],
])('two drains take turns if the pods of a PDB %s', async (_, life) => {
  const apps: App[] = [{ name: 'web', on: ['w-1', 'w-2'], budget: true, start: 30 }]

  const [end] = await playDrains({ nodes: 5, apps, life, ...drainOf('w-1', 'w-2') })

  expect(end).toMatchObject({ type: 'done', moves: { length: 2 } })
  expect(end.seconds).toBeLessThan(300)
})

it.each([0.03, 1, 3])('three drains take turns if each request takes %d s', async (apiSeconds) => {
  const apps: App[] = [
    { name: 'web', replicas: 6, start: 20 },
    { name: 'store', kind: 'StatefulSet', on: ['w-1', 'w-2', 'w-3'], apart: true, start: 30 },
    { name: 'admin', on: ['w-1'], start: 20 },
    { name: 'dns', on: ['w-2', 'w-3'] },
  ]

  const [end] = await playDrains({ nodes: 6, apps, apiSeconds, ...drainOf('w-1', 'w-2', 'w-3') })

  expect(end).toMatchObject({ type: 'done', fewest: { web: 5, store: 2, admin: 1, dns: 1 } })
  expect(end.seconds).toBeLessThan(200 + 130 * apiSeconds)
})
