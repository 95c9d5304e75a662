import { expect, it } from 'vitest'
import { play } from '../case.ts'
import type { App, Story } from '../story.ts'
import { CANARY, saying, UNHEALTHY } from './words.ts'

const spec = { drain: { startFirst: 'auto' } }
const CRASH = { app: 'web', symptom: 10 }

it.each<[string, Omit<App, 'name'>, number]>([
  ['with a budget', { replicas: 4, budget: true }, 3],
  ['without a budget', { replicas: 4 }, 3],
  ['of a StatefulSet', { replicas: 3, kind: 'StatefulSet', budget: true }, 2],
  ['that start first', { on: ['w-2'] }, 1],
])('keeps the working pods %s, if new ones crash 10 s after they are Ready', async (_, app, web) => {
  const ends = await play({ nodes: 2, apps: [{ name: 'web', start: 0, ...app }], bad: CRASH, spec })

  expect(ends).toMatchObject([{ type: UNHEALTHY, changed: ['w-1'], cordoned: [], fewest: { web }, harms: [] }])
})

it.each([1, 3])('keeps an app of %i replicas running after another one has proven the pool', async (replicas) => {
  const apps = [
    { name: 'web', on: Array(replicas).fill('w-3'), start: 0 },
    { name: 'other', on: ['w-2'], prefers: 'w-1' },
  ]

  expect(await play({ apps, bad: CRASH, spec })).toMatchObject([
    { type: UNHEALTHY, changed: ['w-1', 'w-2'], fewest: { web: Math.max(1, replicas - 1) } },
  ])
})

it.each<[string, Partial<Story>]>([
  ['an earlier rollout has changed', { runs: [{ spec: { limit: 1 } }, {}] }],
  ['a reboot has changed', { spec: { reboot: true } }],
  ['a lost worker has changed', { life: [{ what: 'worker dies', after: 'w-2 is cordoned', at: 2 }] }],
])('asks for the proof on a node that %s', async (_, more) => {
  const life = [{ what: 'broken place', on: 'w-1', symptom: 10, after: 'w-1 stops' } as const, ...(more.life ?? [])]

  const ends = await play({ nodes: 2, apps: [{ name: 'web', replicas: 4, start: 0 }], ...more, life })

  expect(ends.at(-1)).toMatchObject({ type: UNHEALTHY, fewest: { web: 3 } })
})

it('asks for the proof on a node that returns during the drain', async () => {
  const apps: App[] = [{ name: 'web', on: Array(4).fill('w-2'), prefers: 'w-1', start: 90, budget: true }]

  expect(await play({ nodes: 4, atOnce: 2, apps, bad: CRASH })).toMatchObject([{ type: UNHEALTHY, harms: [] }])
})

it('waits once for each workload, and not at all in an undo', async () => {
  const apps = [{ name: 'web', replicas: 4, start: 0 }]

  const ends = await play({ nodes: 2, apps, runs: [{}, { spec: { undo: true } }], isExact: true })

  const proofsBeforeMoves = ends.map(({ moves }) => {
    const times = moves.filter(({ from }) => from === 'w-2').map(({ at }) => at)
    return times.map((at) => Math.floor((at - Math.min(...times)) / 30))
  })
  expect(proofsBeforeMoves).toEqual([
    [0, 1, 1, 1],
    [0, 0, 0, 0],
  ])
})

it.each([3_600, 300, -60, -3_600])('takes as long if the clock of each changed node is off by %i s', async (clock) => {
  const story: Story = {
    apps: [
      { name: 'web', replicas: 3, budget: true },
      { name: 'one', on: ['w-2'] },
    ],
    spec,
  }
  const [usual] = await play(story)

  expect(await play({ ...story, clock })).toMatchObject([{ type: 'done', said: '', seconds: usual?.seconds }])
})

it.each<[number, NonNullable<Story['life']>]>([
  [-60, []],
  [-60, [{ what: 'worker dies', after: 'w-2 is cordoned', at: 5 }]],
  [3_600, []],
])('keeps the working pods if the clock of the changed node is off by %i s: %j', async (clock, life) => {
  const ends = await play({ nodes: 2, apps: [{ name: 'web', replicas: 4, start: 0 }], bad: CRASH, clock, life })

  expect(ends).toMatchObject([{ type: UNHEALTHY, fewest: { web: 3 } }])
})

it('finishes if drain.timeout is shorter than the proof', async () => {
  const apps = [
    { name: 'web', replicas: 2, start: 0 },
    { name: 'single', start: 0 },
  ]

  const ends = await play({ nodes: 2, apps, spec: { drain: { ...spec.drain, timeout: '25s' } }, isExact: true })

  expect(ends).toMatchObject([{ type: 'done', fewest: { web: 1, single: 1 } }])
})

it.each([[['w-2']], [['w-2', 'w-2']]])('finishes if only the proof of %j exceeds drain.timeout', async (on) => {
  const apps = [{ name: 'web', on, start: 100 }]

  const ends = await play({ apps, spec: { drain: { ...spec.drain, timeout: '2m' } }, isExact: true })

  expect(ends).toMatchObject([{ type: 'done', fewest: { web: 1 } }])
})

it('says that the old pod still runs if its successor fails', async () => {
  const [end] = await play({ apps: [{ name: 'web', on: ['w-2'], prefers: 'w-1' }], bad: CRASH, spec })

  expect(end?.said).toContain('Its old pod keeps running')
})

it('stops at the canary if the team restarts the app that crashes there', async () => {
  const ends = await play({
    apps: [{ name: 'web', replicas: 2, start: 15 }],
    bad: { app: 'web', symptom: 'crash' },
    life: [{ what: 'restart', at: 200 }],
    spec: { ...spec, ...CANARY },
  })

  expect(ends).toMatchObject([{ type: 'SoakFailed', said: saying(/on w-1/), changed: ['w-1'], fewest: { web: 1 } }])
})

it('counts the harm of a crash that comes after the proof, and that of a single writer apart', async () => {
  const apps: App[] = [
    { name: 'web', replicas: 2 },
    { name: 'wiki', volume: 'ReadWriteMany' },
  ]

  const [end] = await play({ nodes: 2, apps, bad: { symptom: 60 } })

  expect(end?.harms.map(({ kind, app }) => `${kind} ${app}`).sort()).toEqual([
    'apps_down web',
    'apps_down_in_any_drain wiki',
    'apps_past_limit web',
  ])
})
