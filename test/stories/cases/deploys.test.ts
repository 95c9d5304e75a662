import { expect, it } from 'vitest'
import { play } from '../case.ts'
import type { App } from '../story.ts'
import { ALL, saying, UNHEALTHY } from './words.ts'

const WEB: App = { name: 'web', replicas: 4, prefers: 'w-1' }

it('finishes beside a restart that has failed before the first drain', async () => {
  const ends = await play({
    apps: [WEB],
    life: [{ what: 'restart', symptom: 'unready', before: 'drainNode', at: 5 }],
  })

  expect(ends).toMatchObject([{ type: 'done', changed: ALL, ready: { web: 3 } }])
})

it('stops if a restart fails on the changed node, while the old pods run elsewhere', async () => {
  const ends = await play({
    nodes: 2,
    apps: [WEB],
    bad: { symptom: 'crash' },
    life: [{ what: 'restart', before: 'the last check' }],
    spec: { nodes: ['w-1'] },
  })

  expect(ends).toMatchObject([{ type: UNHEALTHY, fewest: { web: 3 } }])
})

it('finishes if a bad deploy fails on the changed node, while the old pods run elsewhere', async () => {
  const ends = await play({
    nodes: 2,
    apps: [WEB],
    life: [{ what: 'deploy', symptom: 'unready', before: 'the last check' }],
    spec: { nodes: ['w-1'] },
  })

  expect(ends).toMatchObject([{ type: 'done', ready: { web: 3 } }])
})

it('needs an acceptance for a bad deploy that has run only on changed nodes', async () => {
  const ends = await play({
    nodes: 1,
    apps: [{ name: 'web', kind: 'StatefulSet' }],
    life: [
      { what: 'deploy', after: 'w-1 stops' },
      { what: 'outage', after: 'w-1 stops' },
    ],
    runs: [{}, { follows: 'accept' }],
  })

  expect(ends).toMatchObject([{ type: UNHEALTHY, said: saying(/Its pod template has changed/) }, { type: 'done' }])
  expect(ends[0]?.remedies.map(({ kind }) => kind)).toEqual(['undo', 'repair', 'wait', 'relax', 'accept'])
})

it('drains beside a Deployment whose update is stuck, and keeps its old version', async () => {
  const ends = await play({
    nodes: 2,
    apps: [{ name: 'web', replicas: 2 }],
    life: [{ what: 'deploy', symptom: 'unready', at: -5 }],
  })

  expect(ends).toMatchObject([{ type: 'done', ready: { web: 2 } }])
})

it('finishes with all nodes in service beside workloads that have never run', async () => {
  const ends = await play({
    nodes: 2,
    apps: [
      { name: 'web', replicas: 2 },
      { name: 'sleeper', replicas: 0, pinnedTo: 'w-1' },
      { name: 'preview', pinnedTo: 'w-2' },
    ],
    life: [
      { what: 'create', app: 'sleeper', symptom: 'crash', at: -1000 },
      { what: 'scale', app: 'sleeper', after: 'w-2 stops' },
      { what: 'create', app: 'preview', symptom: 'stuck', before: 'the last check' },
    ],
  })

  expect(ends).toMatchObject([{ type: 'done', changed: ['w-1', 'w-2'], cordoned: [] }])
})

it('finishes with workloads that are scaled up, scaled down, updated and deleted meanwhile', async () => {
  const after = 'w-1 stops'
  const ends = await play({
    nodes: 2,
    apps: [
      { name: 'up', replicas: 2, apart: true },
      ...['down', 'updated', 'deleted'].map((name) => ({ name, replicas: 3 })),
    ],
    life: [
      { what: 'scale', app: 'up', by: 3, after },
      { what: 'scale', app: 'down', by: -1, after },
      { what: 'deploy', app: 'updated', after },
      { what: 'delete', app: 'deleted', after },
    ],
  })

  expect(ends).toMatchObject([{ type: 'done', said: '', ready: { up: 2, down: 2, updated: 3, deleted: 0 } }])
})

it('waits for a slow update of a StatefulSet whose first new pod is on the drained node', async () => {
  const ends = await play({
    apps: [{ name: 'db', kind: 'StatefulSet', on: ['w-2', 'w-3', 'w-2', 'w-1'], prefers: 'w-1', start: 240 }],
    life: [{ what: 'deploy', before: 'cordonNodes' }],
    spec: { nodes: ['w-1'] },
  })

  expect(ends).toMatchObject([{ type: 'done', changed: ['w-1'], fewest: { db: 3 } }])
})

it('waits only once for all new pods of an update on the drained node', async () => {
  const ends = await play({
    apps: [{ name: 'web', on: Array(8).fill('w-2'), prefers: 'w-1', start: 200 }],
    life: [{ what: 'deploy', before: 'cordonNodes' }],
    spec: { nodes: ['w-1'], drain: { timeout: '3m' } },
  })

  expect(ends).toMatchObject([{ type: 'done', changed: ['w-1'], fewest: { web: 6 } }])
})
