import { expect, it } from 'vitest'
import { play } from '../case.ts'
import type { Story } from '../story.ts'
import { ALL, CANARY, saying, UNHEALTHY } from './words.ts'

const bad = { symptom: 'crash', app: 'web' } as const
const BAD_DAEMON: Story = { apps: [{ name: 'web', kind: 'DaemonSet' }], bad }
const AT_FIRST_NODE = { type: 'VerifyFailed', changed: ['w-1'], result: { lastError: saying(/default\/web/) } }
const DONE = { type: 'done', changed: ALL }
const after = 'run 1 ends'

it('CKS-30 stays at the first node in each retry, and continues after a repair', async () => {
  const ends = await play({ ...BAD_DAEMON, runs: [{}, {}, {}, { first: 'repair' }] })

  expect(ends).toMatchObject([AT_FIRST_NODE, AT_FIRST_NODE, AT_FIRST_NODE, DONE])
  expect(ends[0]?.said).toMatch(/DaemonSet default\/web is not back: .* on w-1/)
  expect(ends[3]?.result).toMatchObject({ state: 'Running', lastError: null })
  expect(ends[3]?.result?.openChanges).toBeUndefined()
})

it('fails again although no node is left to change', async () => {
  expect(await play({ ...BAD_DAEMON, nodes: 1, runs: [{}, {}] })).toMatchObject([AT_FIRST_NODE, AT_FIRST_NODE])
})

it('continues when the broken workload has been deleted', async () => {
  const ends = await play({ ...BAD_DAEMON, life: [{ what: 'delete', after }], runs: [{}, {}] })

  expect(ends).toMatchObject([AT_FIRST_NODE, DONE])
})

it.each([
  [{ kind: 'DaemonSet' }, 'VerifyFailed'],
  [{ kind: 'StatefulSet', pinnedTo: 'w-1' }, UNHEALTHY],
] as const)('does not spread after kubectl rollout restart of the broken workload: %j', async (web, type) => {
  const ends = await play({
    apps: [{ name: 'web', ...web }],
    bad,
    life: [{ what: 'delete pods', on: 'w-1', after, at: 10 }],
    runs: [{}, { first: 'restart' }, { first: 'repair' }],
  })

  expect(ends).toMatchObject([{ type }, { type, changed: ['w-1'] }, DONE])
})

it('does not spread after a cordon and a restart have moved the failing pods away', async () => {
  const ends = await play({
    apps: [{ name: 'web', prefers: 'w-1' }],
    bad,
    life: [
      { what: 'cordon', on: 'w-1', after },
      { what: 'restart', after, at: 10 },
    ],
    runs: [{}, {}, { first: 'repair', follows: 'repair' }],
  })

  expect(ends).toMatchObject([
    { type: UNHEALTHY, changed: ['w-1'] },
    { type: UNHEALTHY, stopped: [], ready: { web: 1 } },
    DONE,
  ])
})

it('passes a failed soak only under the pods that have failed', async () => {
  const ends = await play({
    apps: [
      { name: 'web', replicas: 3, prefers: 'w-1' },
      { name: 'other', kind: 'StatefulSet', pinnedTo: 'w-1' },
    ],
    bad,
    life: [
      { what: 'cordon', on: 'w-1', after },
      { what: 'delete pods', on: 'w-1', after, at: 10 },
    ],
    spec: CANARY,
    runs: [{}, {}, { first: 'repair', follows: 'repair' }],
  })

  expect(ends).toMatchObject([
    { type: 'SoakFailed' },
    { type: 'SoakFailed', changed: ['w-1'], ready: { web: 3 } },
    DONE,
  ])
})

it('takes no second canary while a pod still fails on the first', async () => {
  const ends = await play({
    apps: [{ name: 'web', replicas: 2, onlyOn: ['w-1', 'w-3'], apart: true }],
    bad: { symptom: 'unready' },
    life: [
      { what: 'create', before: 'checkSoak' },
      { what: 'change turns bad', before: 'checkSoak', at: 60 },
    ],
    spec: CANARY,
    runs: [{}, {}, { first: 'repair' }],
  })

  expect(ends).toMatchObject([
    { type: 'SoakFailed' },
    { type: saying(/SoakFailed|WorkloadsUnhealthy/), changed: ['w-1'] },
    DONE,
  ])
})

it('moves a replica of the failed database to the full canary before it repeats the soak', async () => {
  const ends = await play({
    nodes: 4,
    apps: [
      { name: 'pg', kind: 'CloudNativePG', on: ['w-2', 'w-3'], primary: 2 },
      { name: 'web', replicas: 3, prefers: 'w-1' },
    ],
    bad: { app: 'pg', symptom: 'crash' },
    life: [
      { what: 'change turns bad', at: 400 },
      { what: 'create', app: 'web', at: 450 },
    ],
    spec: { stages: [{ nodes: 1, soak: '15m' }] },
    runs: [{}, { first: 'repair' }],
  })

  expect(ends).toMatchObject([{ type: 'SoakFailed' }, { type: 'done', fewest: { pg: 1 } }])
  expect(ends[1]?.moves[0]).toMatchObject({ app: 'pg', from: expect.not.stringMatching('w-3') })
})
