import { expect, it } from 'vitest'
import { play } from '../case.ts'
import type { App, Story } from '../story.ts'

const WIKI: App = { name: 'wiki', on: ['w-1'], volume: 'ReadWriteMany', stop: 25 }
const IN_ITS_STOP = { after: 'w-1 is cordoned', at: 8 } as const

it.each<[string, Partial<App>, Partial<Story>]>([
  ['on a volume for many nodes', {}, {}],
  ['on a volume for one node', { volume: 'ReadWriteOnce' }, {}],
  ['on Longhorn', { volume: 'ReadWriteOnce' }, { hasLonghorn: true }],
  ['with drain.startFirst', {}, { spec: { drain: { startFirst: 'auto' } } }],
  ['with its own PDB', { budget: true }, {}],
  ['that is not Ready', {}, { life: [{ what: 'pod fails', at: -500 }], spec: { nodes: ['w-1'] } }],
  ['in a reboot', {}, { spec: { reboot: true } }],
  ['without the checks of workloads', {}, { spec: { workloads: { recovery: 'ignore' } } }],
  ['if the worker dies', {}, { life: [{ what: 'worker dies', ...IN_ITS_STOP }] }],
  ['in an undo', {}, { runs: [{}, { spec: { undo: true } }] }],
])('ends a writer before its successor starts: %s', async (_, app, story) => {
  const ends = await play({ apps: [{ ...WIKI, ...app }], ...story })

  expect(ends.at(-1)).toMatchObject({ type: 'done', wrongs: [], ready: { wiki: 1 }, finishedPods: [] })
})

it('leaves no pod behind after a cancel during the stop of a writer', async () => {
  const ends = await play({
    apps: [WIKI],
    life: [{ what: 'cancel now', ...IN_ITS_STOP }],
    runs: [{}, { spec: { nodes: ['w-3'] } }],
  })

  expect(ends).toMatchObject([
    { type: 'cancelled', stopped: [], cordoned: [], fewest: { wiki: 0 } },
    { type: 'done', ready: { wiki: 1 }, finishedPods: [] },
  ])
})

it('lets a cancel end before a very slow writer, whose pod the next drain removes', async () => {
  const life = [{ what: 'cancel now', ...IN_ITS_STOP }] as const

  const ends = await play({ apps: [{ ...WIKI, stop: 300 }], life, runs: [{}, {}] })

  expect(ends).toMatchObject([
    {
      type: 'cancelled',
      cordoned: [],
      said: expect.stringMatching(/is still stopping.*kubectl delete pod wiki-\S+ -n default/),
    },
    { type: 'done', ready: { wiki: 1 }, finishedPods: [] },
  ])
})

it('waits only once for a node that dies under a writer', async () => {
  const spec = { nodes: ['w-1'], drain: { timeout: '10m' } }

  const ends = await play({ apps: [WIKI], life: [{ what: 'node dies', on: 'w-1', at: -5 }], spec })

  expect(ends).toMatchObject([{ stopped: ['w-1'], ready: { wiki: 1 }, said: expect.stringContaining('two pods') }])
})

it.each<[string, Story, string]>([
  [
    'needs its node, which a cancel returns at once',
    {
      apps: [{ ...WIKI, pinnedTo: 'w-1' }],
      spec: { drain: { gracePeriod: '60s' }, acceptDataLoss: { workloads: ['default/wiki'] } },
    },
    'twoWriters',
  ],
  [
    'is selected to start first, and is not Ready yet',
    {
      apps: [WIKI],
      life: [{ what: 'pod fails', at: -500 }],
      spec: { nodes: ['w-1'], drain: { startFirst: [{ namespace: 'default' }] } },
    },
    'sharedVolume',
  ],
  [
    'is still stopping at a retry',
    { apps: [{ ...WIKI, stop: 120 }], life: [{ what: 'cancel now', ...IN_ITS_STOP }], runs: [{}, { pause: 5 }] },
    'workloadDown',
  ],
])('names a writer that %s', async (_, story, code) => {
  const ends = await play(story)

  expect(ends.at(-1)?.plan?.findings).toContainEqual(expect.objectContaining({ code }))
})

it('counts two writers after a plain eviction as damage', async () => {
  const played = play({ apps: [WIKI], spec: { drain: { gracePeriod: '26s' }, acceptDataLoss: { workloads: ['*/*'] } } })

  await expect(played).rejects.toMatchObject({ actual: [{ kind: 'damage' }] })
})
