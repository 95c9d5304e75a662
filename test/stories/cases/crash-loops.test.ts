import { expect, it } from 'vitest'
import { play } from '../case.ts'
import type { App } from '../story.ts'
import { CANARY, REBOOT, saying, UNHEALTHY } from './words.ts'

/** Each pod is Ready for ten seconds. */
const bad = { symptom: 10, app: 'web' }

it.each<[string, App]>([
  ['a single replica', { name: 'web', on: ['w-2'] }],
  ['two replicas with a budget', { name: 'web', on: ['w-2', 'w-3'], budget: true }],
])('stops a slow start at the crash loop of %s', async (_, web) => {
  const [end] = await play({ nodes: 4, apps: [web], bad, spec: { slowStart: true } })

  expect(end?.type).toBe(UNHEALTHY)
  expect(end?.changed.length).toBeLessThanOrEqual(2)
})

it('stops a slow start at the crash loop of a DaemonSet that has passed its verification', async () => {
  const ends = await play({
    nodes: 4,
    apps: [
      { name: 'agent', kind: 'DaemonSet' },
      { name: 'web', replicas: 4 },
    ],
    bad: { symptom: 40, app: 'agent' },
    spec: { slowStart: true },
  })

  expect(ends).toMatchObject([{ type: UNHEALTHY, changed: ['w-1'] }])
})

it('finds a crash loop in the last check', async () => {
  expect(await play({ nodes: 1, apps: [{ name: 'web' }], bad })).toMatchObject([{ type: UNHEALTHY }])
})

it('finds a crash loop in a soak, although its pod is Ready at most checks', async () => {
  const ends = await play({ apps: [{ name: 'web', replicas: 3, apart: true }], bad: { symptom: 120 }, spec: CANARY })

  expect(ends).toMatchObject([{ type: 'SoakFailed', said: saying(/web/), changed: ['w-1'] }])
})

it('finishes if a single replica restarts once on a changed node', async () => {
  const ends = await play({
    nodes: 2,
    apps: [{ name: 'db', kind: 'StatefulSet', on: ['w-2'] }],
    life: [{ what: 'one crash', on: 'w-1', after: 'w-2 stops', at: 50 }],
  })

  expect(ends).toMatchObject([{ type: 'done', ready: { db: 1 } }])
})

it('does not take the restarts of two boots for a crash loop', async () => {
  const ends = await play({
    nodes: 1,
    apps: [{ name: 'agent', kind: 'DaemonSet' }],
    runs: [{}, { pause: 5, spec: REBOOT }],
  })

  expect(ends).toMatchObject([{ type: 'done' }, { type: 'done', stopped: ['w-1'] }])
})

it('counts a crash loop from its first crash, and spares the machine whose drain ends later', async () => {
  const ends = await play({
    nodes: 4,
    apps: [
      { name: 'web', on: ['w-2'], prefers: 'w-1' },
      { name: 'slow', replicas: 2, on: ['w-3', 'w-4'], stop: 270 },
    ],
    bad: { symptom: 120, app: 'web' },
  })

  expect(ends).toMatchObject([{ type: UNHEALTHY, changed: ['w-1', 'w-2'] }])
})
