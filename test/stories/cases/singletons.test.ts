import { expect, it } from 'vitest'
import { play } from '../case.ts'
import type { App, Story } from '../story.ts'

const BOT: App = { name: 'bot', on: ['w-2'], prefers: 'w-1', start: 0, lock: 5 }
const ALL = [{ namespace: 'default' }]
const drain = { startFirst: 'auto' }
const [RECREATE, SKIP] = [/Recreate/, /workloads\.skip/]

it.each<[string, RegExp, Partial<Story>]>([
  ['ends soon', RECREATE, {}],
  ['ends soon', SKIP, {}],
  ['ends soon, with a selector', RECREATE, { spec: { drain: { startFirst: ALL } } }],
  ['ends soon, beside another such program', SKIP, { apps: [BOT, { ...BOT, name: 'poller' }] }],
  ['ends before it is Ready', SKIP, { apps: [{ ...BOT, start: 5, lock: 'crash' }] }],
  ['waits on an unchanged node', RECREATE, { apps: [{ ...BOT, on: ['w-1'], lock: 'unready' }] }],
])('gets past a program whose second copy %s, by %s', async (_, follows, more) => {
  const ends = await play({ apps: [BOT], hasNoControl: true, spec: { drain }, runs: [{}, { follows }], ...more })

  expect(ends).toMatchObject([
    { said: expect.stringContaining('cannot run twice'), fewest: { bot: 1 } },
    { type: 'done', changed: ['w-1', 'w-2', 'w-3'], ready: { bot: 1 } },
  ])
})

it('advises an undo before an outage, because a bad change looks the same', async () => {
  const [end] = await play({ apps: [{ name: 'web', on: ['w-2'] }], bad: { symptom: 'crash' }, spec: { drain } })

  expect(end?.said).toMatch(/last good settings.*Recreate/s)
})

it.each<[string, Story]>([
  ['has several replicas', { apps: [{ name: 'web', replicas: 3 }], bad: { symptom: 'crash' } }],
  [
    'has never started',
    { apps: [{ name: 'web', on: ['w-1'] }], life: [{ what: 'broken place', on: 'w-2', symptom: 'stuck' }] },
  ],
])('does not suspect a lock if the program %s', async (_, story) => {
  const [end] = await play({ ...story, nodes: 2, spec: { drain: { startFirst: ALL } } })

  expect(end?.said).toContain('Its old pod keeps running')
  expect(end?.said).not.toMatch(RECREATE)
})

it('still waits for the slow successor of a skipped workload', async () => {
  const ends = await play({ apps: [{ name: 'web', start: 500 }], spec: { drain, workloads: { skip: ALL } } })

  expect(ends).toMatchObject([{ type: 'done', fewest: { web: 1 } }])
})

it.each([['auto'], [ALL]])('waits for no successor of a pod that is in a crash loop itself: %j', async (startFirst) => {
  const ends = await play({
    apps: [{ name: 'web', on: ['w-1'], start: 0 }],
    life: [{ what: 'outage', symptom: 20, at: -100 }],
    spec: { drain: { startFirst } },
  })

  expect(ends).toMatchObject([{ type: 'done', changed: ['w-1', 'w-2', 'w-3'] }])
})
