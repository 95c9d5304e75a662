import { expect, it } from 'vitest'
import { play } from '../case.ts'
import type { Story } from '../story.ts'
import { CANARY, REBOOT } from './words.ts'

it.each<[string, Story, Record<string, number>]>([
  ['in a full cluster', { room: 2, apps: [{ name: 'web', replicas: 6 }], spec: REBOOT }, { web: 6 }],
  [
    'with a pod that can run only on its own node',
    { nodes: 2, apps: [{ name: 'db', kind: 'StatefulSet', pinnedTo: 'w-2' }] },
    { db: 1 },
  ],
  [
    'with pods that have no room until their node returns',
    { nodes: 2, apps: [{ name: 'web', replicas: 2, apart: true }] },
    { web: 2 },
  ],
  [
    'with anti-affinity, as many replicas as nodes, a budget and a canary',
    { apps: [{ name: 'web', replicas: 3, apart: true, budget: true }], spec: CANARY },
    { web: 3 },
  ],
  [
    'with StatefulSets that are tied to their nodes',
    {
      apps: [
        { name: 'ring', kind: 'StatefulSet', replicas: 3, apart: true },
        { name: 'db', kind: 'StatefulSet', replicas: 2, pinnedTo: 'w-2' },
      ],
      spec: REBOOT,
    },
    { ring: 3, db: 2 },
  ],
])('finishes without a warning %s', async (_, story, ready) => {
  expect(await play(story)).toMatchObject([{ type: 'done', said: '', ready }])
})

it('finishes with one pod that is never Ready, and one that flaps', async () => {
  const ends = await play({
    apps: [{ name: 'broken' }, { name: 'flaps', prefers: 'w-1' }],
    life: [
      { what: 'create', app: 'broken', symptom: 'unready', at: -5 },
      { what: 'flapping', app: 'flaps', at: 30 },
    ],
  })

  expect(ends).toMatchObject([{ type: 'done' }])
})

it('finishes if one pod hangs on a changed node', async () => {
  const before = 'the last check'
  const ends = await play({
    nodes: 2,
    apps: [
      { name: 'web', replicas: 2, apart: true },
      { name: 'api', replicas: 2, apart: true },
    ],
    life: [
      { what: 'create', app: 'web', before },
      { what: 'create', app: 'api', before },
      { what: 'pod fails', on: 'w-1', before, at: 75 },
    ],
  })

  expect(ends).toMatchObject([{ type: 'done', ready: { web: 1, api: 2 } }])
})

it('keeps one of two slow replicas Ready without a budget, although two nodes may go at once', async () => {
  const ends = await play({
    atOnce: 2,
    apps: [{ name: 'web', replicas: 2, onlyOn: ['w-1', 'w-2'], apart: true, start: 200 }],
  })

  expect(ends).toMatchObject([{ type: 'done', said: '', fewest: { web: 1 }, ready: { web: 2 } }])
})
