import { expect, it } from 'vitest'
import { EVICTS_FIRST, NO_TEST_POD, play } from '../case.ts'
import type { App } from '../story.ts'
import { ALL, saying, UNHEALTHY } from './words.ts'

const bad = { symptom: 'crash', app: 'web' } as const

it('stops if another client moves a pod to a changed node, where it fails', async () => {
  const ends = await play({
    apps: [{ name: 'web', kind: 'StatefulSet', on: ['w-3'], prefers: 'w-1' }],
    bad,
    life: [{ what: 'delete pods', on: 'w-3', after: 'w-2 stops' }],
  })

  expect(ends).toMatchObject([{ type: UNHEALTHY, changed: ['w-1', 'w-2'] }])
})

it('begins no node while a pod fails on a changed node, although the next nodes have none of its pods', async () => {
  const [end] = await play({
    nodes: 6,
    apps: [
      { name: 'other', on: ['w-2'] },
      { name: 'web', on: ['w-3', 'w-6'] },
    ],
    bad,
  })

  expect(end).toMatchObject({ type: UNHEALTHY, fewest: { web: 1 }, ready: { web: 2 } })
  expect(end?.changed.length).toBeLessThanOrEqual(3)
})

it('checks an application that arrives on the last node after its choice', async () => {
  const ends = await play({
    spec: EVICTS_FIRST,
    nodes: 2,
    apps: [{ name: 'web', on: ['w-2'] }],
    bad,
    life: [{ what: 'create', before: 'preflightBatch', nth: 2 }],
  })

  expect(ends).toMatchObject([{ type: UNHEALTHY }])
})

it('stops although the team restarts its failing Deployment while noderoll waits', async () => {
  const ends = await play({
    nodes: 4,
    apps: [{ name: 'web', prefers: 'w-1' }],
    bad,
    life: [{ what: 'restart', after: 'w-2 is cordoned', at: 3 }],
  })

  expect(ends).toMatchObject([{ type: UNHEALTHY, changed: expect.not.arrayContaining(['w-4']) }])
})

it('blames the change if its crashing pods block the next drain, and the undo works', async () => {
  const [end, undo] = await play({
    nodes: 2,
    apps: [{ name: 'web', replicas: 4 }],
    bad,
    runs: [{}, { follows: 'undo' }],
  })

  expect(end).toMatchObject({ type: UNHEALTHY, said: saying(/default\/web crashed on w-1/) })
  expect(end?.account?.advice?.kind).toBe('undo')
  expect(undo).toMatchObject({ type: 'done', changed: [], ready: { web: 4 } })
})

it('stops if two workloads begin to hang on the same changed node', async () => {
  const before = 'the last check'
  const ends = await play({
    nodes: 2,
    apps: [
      { name: 'web', replicas: 2, apart: true },
      { name: 'api', replicas: 2, apart: true },
    ],
    bad: { symptom: 'unready', on: 'w-1' },
    life: [
      { what: 'create', app: 'web', before },
      { what: 'create', app: 'api', before },
      { what: 'change turns bad', before, at: 75 },
    ],
  })

  expect(ends).toMatchObject([{ type: UNHEALTHY }])
})

it.each([
  ['a later node has a pod of it too', ['w-1', 'w-4']],
  ['no later node has a pod of it', ['w-1']],
])('stops if a recovered pod fails later on a changed node, and %s', async (_, on) => {
  const ends = await play({
    nodes: 4,
    apps: [{ name: 'web', on, onlyOn: on, apart: true }],
    bad: { symptom: 'unready' },
    life: [{ what: 'change turns bad', after: 'w-3 stops' }],
    runs: [{}, { first: 'repair' }],
  })

  expect(ends).toMatchObject([{ type: UNHEALTHY, changed: ALL, ready: { web: on.length - 1 } }, { type: 'done' }])
})

it.each([
  ['in the same rollout', []],
  ['after a trial', [{ spec: { limit: 1 } }]],
])('keeps pods off a first, empty node that starts none, and changes no second node %s', async (_, trial) => {
  const ends = await play({
    spec: { ...NO_TEST_POD, ...EVICTS_FIRST },
    nodes: 2,
    apps: [{ name: 'web', prefers: 'w-2' }],
    bad: { symptom: 'stuck' },
    runs: [...trial, {}, { first: 'repair' }],
  })

  const said = saying(/no pod has started on w-1 .*Cordoned: w-1/s)
  expect(ends.slice(-2)).toMatchObject([
    { type: UNHEALTHY, said, changed: ['w-1'], cordoned: ['w-1'] },
    { type: 'done', cordoned: [], result: { state: 'Running' } },
  ])
})

it('finds the changed node that starts no pod if a budget blocks the next drain, and quarantines nothing', async () => {
  const [end] = await play({
    nodes: 2,
    apps: [{ name: 'web', replicas: 2, prefers: 'w-2', budget: true }],
    bad: { symptom: 'stuck' },
    spec: { ...NO_TEST_POD, drain: { onBlocked: 'quarantine', startFirst: [] } },
  })

  const said = saying(/no pod has started on w-1 since its change/)
  expect(end).toMatchObject({ type: UNHEALTHY, said, changed: ['w-1'], cordoned: ['w-1'] })
  expect(end?.said).not.toContain('Add a replica')
})

it('does not try a change on the node that one large database fills', async () => {
  const apps: App[] = [
    { name: 'db', kind: 'StatefulSet', pinnedTo: 'w-4', fillsNode: true },
    { name: 'web', replicas: 24 },
  ]

  expect(await play({ nodes: 4, apps, bad: { symptom: 'stuck' } })).toMatchObject([
    { changed: ['w-1'], fewest: { db: 1 } },
  ])
})

it('takes no node for the canary because the pods avoid it', async () => {
  const ends = await play({
    nodes: 4,
    apps: [{ name: 'web', replicas: 18, onlyOn: ['w-1', 'w-2', 'w-3'] }],
    bad: { symptom: 280 },
    spec: { stages: [{ nodes: 1, soak: '20m' }] },
  })

  expect(ends).toMatchObject([{ type: 'SoakFailed', changed: ['w-1'] }])
})
