import { describe, expect, it } from 'vitest'
import { NO_TEST_POD, play } from '../case.ts'
import type { Story } from '../story.ts'

const CUT_OFF = { symptom: 'cut off' } as const

it('still blames a moved pod that fails on a changed node after a good deploy', async () => {
  const ends = await play({
    apps: [
      { name: 'web', on: ['w-2', 'w-3'] },
      { name: 'other', on: ['w-3', 'w-3'] },
    ],
    bad: { app: 'web', symptom: 'unready', on: 'w-1' },
    life: [{ what: 'deploy', after: 'w-2 is cordoned', at: 60 }],
    spec: { nodes: ['w-1', 'w-2'] },
  })

  expect(ends).toMatchObject([{ type: 'WorkloadsUnhealthy', changed: ['w-1'] }])
})

it('keeps the working pods of a StatefulSet whose stuck update was restarted', async () => {
  const ends = await play({
    apps: [{ name: 'db', kind: 'StatefulSet', replicas: 3 }],
    life: [
      { what: 'deploy', symptom: 'crash', at: -1500 },
      { what: 'restart', at: -700 },
    ],
  })

  expect(ends).toMatchObject([{ type: 'DrainBlocked', fewest: { db: 2 } }])
})

it('finishes a repaired change beside the bad deploy of another app', async () => {
  const ends = await play({
    apps: [
      { name: 'db', kind: 'StatefulSet', pinnedTo: 'w-1' },
      { name: 'web', replicas: 4 },
    ],
    bad: { app: 'db', symptom: 'crash' },
    life: [{ what: 'deploy', app: 'web', symptom: 'crash', after: 'run 1 ends' }],
    runs: [{}, { first: 'repair' }],
  })

  expect(ends.map(({ type }) => type)).toEqual(['WorkloadsUnhealthy', 'done'])
})

it.each<[string, object]>([
  ['just before the rollout', { at: -15 }],
  ['during the change of another node', { after: 'w-3 stops', at: 40 }],
])('keeps one member of two while the other recovers from crashes %s', async (_, when) => {
  const isEarly = !('after' in when)
  const ends = await play({
    nodes: 5,
    apps: [{ name: 'db', kind: 'StatefulSet', on: [isEarly ? 'w-1' : 'w-4', 'w-5'] }],
    life: [{ what: 'pod fails', on: 'w-5', symptom: 'crash', lasts: 60, ...when }],
  })

  expect(ends).toMatchObject([{ type: 'done', fewest: { db: 1 } }])
})

it.each<[string, number, unknown]>([
  ['during the rollout', 10, [{ workload: 'Deployment default/web', lost: 1, ready: 1, wanted: 2 }]],
  ['long before it', -1500, undefined],
])('the lost pods of a "done" if a pod fails on an unchanged node %s', async (_, at, lostPods) => {
  const [end] = await play({
    apps: [{ name: 'web', on: ['w-2', 'w-3'] }],
    life: [{ what: 'pod fails', on: 'w-3', at }],
    spec: { nodes: ['w-1'] },
  })

  expect([end?.type, end?.result?.lostPods, end?.progress?.lostPods]).toEqual(['done', lostPods, lostPods])
})

it.each([
  ['2m', true],
  ['10m', false],
])('whether the plan says that a workloads.timeout of %s weakens the checks', async (timeout, isSaid) => {
  const [end] = await play({ apps: [{ name: 'web', replicas: 2 }], spec: { workloads: { timeout } } })

  expect(end?.plan?.findings?.some(({ code }) => code === 'shortWorkloadTimeout')).toBe(isSaid)
})

it.each<[string, Story]>([
  [
    'a pod crashes on a changed node while the last check ends',
    {
      nodes: 4,
      apps: [
        { name: 'agent', kind: 'DaemonSet', start: 15 },
        { name: 'other', replicas: 2 },
      ],
      bad: { app: 'agent', symptom: 120, on: 'w-3' },
      life: [{ what: 'deploy', at: 23 }],
    },
  ],
  [
    'a pod that is created in the last check never starts on a changed node',
    {
      apps: [{ name: 'web', replicas: 3 }],
      bad: { symptom: 'stuck' },
      life: [{ what: 'scale', after: 'w-1 returns', at: 10 }],
      spec: { limit: 1, ...NO_TEST_POD },
    },
  ],
])('is not done if %s', async (_, story) => {
  expect(await play(story)).toMatchObject([{ type: 'WorkloadsUnhealthy' }])
})

it('waits for the successor of a broken pod before it evicts a working one', async () => {
  const ends = await play({
    apps: [{ name: 'db', kind: 'StatefulSet', on: ['w-1', 'w-1', 'w-2'], stop: 5 }],
    life: [{ what: 'pod fails', on: 'w-1', symptom: 'crash', lasts: 20, at: -50 }],
  })

  expect(ends).toMatchObject([{ type: 'done', fewest: { db: 2 } }])
})

it('takes no further tied pod if a spot node dies with the only place for one replica', async () => {
  const ends = await play({
    apps: [{ name: 'web', on: ['w-1', 'w-2', 'w-3', 'spot'], apart: true }],
    life: [{ what: 'node dies', on: 'spot', after: 'w-1 stops' }],
  })

  expect(ends).toMatchObject([{ type: 'DrainBlocked', changed: ['w-1'], ready: { web: 3 } }])
})

it('finishes a repaired change that had blocked a drain, beside the bad deploy of another app of that node', async () => {
  const ends = await play({
    apps: [
      { name: 'api', on: ['w-2', 'w-2'], budget: true },
      { name: 'web', on: ['w-2', 'w-3', 'w-3', 'w-3'] },
    ],
    bad: { app: 'api', symptom: 'crash' },
    life: [{ what: 'deploy', app: 'web', symptom: 'crash', after: 'run 1 ends' }],
    runs: [{}, { first: 'repair' }],
  })

  expect(ends).toMatchObject([{ said: expect.stringContaining('default/api crashed on w-1') }, { type: 'done' }])
})

it('drains a Deployment with a budget while it has two ReplicaSets', async () => {
  const ends = await play({
    apps: [{ name: 'web', on: ['w-1', 'w-2'], budget: true }],
    life: [{ what: 'deploy', symptom: 'crash', at: -1500 }],
    spec: { nodes: ['w-1'] },
  })

  expect(ends).toMatchObject([{ type: 'done', fewest: { web: 1 } }])
})

it('refuses two writers also if the new pod may lack room', async () => {
  const [end] = await play({
    nodes: 2,
    room: 2,
    apps: [
      { name: 'db', on: ['w-1'], volume: 'ReadWriteMany' },
      { name: 'wiki', on: ['w-1'], volume: 'ReadWriteMany' },
      { name: 'web', on: ['w-2'] },
    ],
    spec: { nodes: ['w-1'], drain: { gracePeriod: '10s' } },
  })

  expect(end?.said).toMatch(/two pods of \S+ default\/db .*two pods of \S+ default\/wiki /)
})

describe('an undo', () => {
  const runs = [{}, { spec: { undo: true } }] as const

  it.each<[string, NonNullable<Story['life']>]>([
    ['WorkloadsUnhealthy', []],
    ['cancelled', [{ what: 'cancel now', after: 'w-2 returns', at: 120 }]],
  ])('ends the outage that its change has caused, after the end %s', async (type, more) => {
    const ends = await play({
      nodes: 4,
      atOnce: 2,
      spec: { slowStart: false },
      apps: [
        { name: 'db', pinnedTo: 'w-2' },
        { name: 'front', on: ['w-3', 'w-3', 'w-4', 'w-4'], needs: 'db' },
      ],
      bad: CUT_OFF,
      life: [{ what: 'scale', app: 'front', by: 3, after: 'w-2 returns' }, ...more],
      runs,
    })

    expect(ends).toMatchObject([{ type }, { type: 'done', changed: [], ready: { front: 7 } }])
  })

  it('waits for a pod that is starting on its next node', async () => {
    const ends = await play({
      apps: [{ name: 'web', replicas: 4, start: 90 }],
      life: [{ what: 'cancel', after: 'w-2 stops' }],
      runs,
    })

    expect(ends).toMatchObject([{ type: 'cancelled' }, { type: 'done', fewest: { web: 3 } }])
  })

  it('begins with the node on which a pod fails', async () => {
    const ends = await play({
      apps: [{ name: 'db', kind: 'StatefulSet', replicas: 3, apart: true }],
      bad: { symptom: 'crash', on: 'w-3' },
      runs,
    })

    expect(ends).toMatchObject([{ type: 'WorkloadsUnhealthy' }, { type: 'done', fewest: { db: 2 } }])
  })

  it.each<[string, Partial<Story>, number]>([
    ['also in its retry', { runs: [...runs, runs[1]] }, 5],
    ['beside a pod that had failed before', { life: [{ what: 'pod fails', on: 'w-4', after: 'run 1 ends' }] }, 5],
    ['beside a pod that has never had a node', { apps: [{ name: 'web', replicas: 5, apart: true }] }, 3],
  ])('stops if it breaks pods itself, %s', async (_, more, least) => {
    const bad = { symptom: 'crash', ofUndo: true } as const

    const ends = await play({ nodes: 4, apps: [{ name: 'web', replicas: 8 }], bad, runs, ...more })

    expect(ends.at(-1)?.type).toBe('WorkloadsUnhealthy')
    expect(ends.at(-1)?.ready.web).toBeGreaterThanOrEqual(least)
  })
})

const ALSO_CHANGED = 'noderoll also changes w-3, which another client has cordoned'
const ONE_DOWN = 'pool worker has 1 unavailable node (w-3), so'
const EXCEEDS = `${ONE_DOWN} each further node exceeds its limit of 1. noderoll still takes one at a time`

it.each([
  [{}, [ALSO_CHANGED, EXCEEDS], 1],
  [{ skipNodes: ['w-3'] }, [EXCEEDS], 1],
  [{ nodes: ['w-3'] }, [ALSO_CHANGED], 0],
  [{ overrideMaxUnavailable: 2 }, [ALSO_CHANGED, `${ONE_DOWN} its limit of 2 allows only 1 more at a time`], 1],
])("the plan says what the rollout of %j does beside a colleague's cordon", async (spec, said, mostOwnCordons) => {
  const [end] = await play({
    apps: [{ name: 'web', replicas: 2 }],
    life: [{ what: 'cordon', on: 'w-3', at: -60 }],
    spec,
  })

  const findings = end?.plan?.findings?.filter(({ code }) => code.startsWith('already'))
  expect(findings?.map(({ reason }) => reason)).toEqual(said)
  expect([end?.type, Math.max(...(end?.cordonedAtStops ?? []))]).toEqual(['done', mostOwnCordons])
})

it('stops if clients recover only while the pod that they cannot reach is down', async () => {
  const ends = await play({
    nodes: 4,
    room: 2,
    apps: [
      { name: 'web', replicas: 4, start: 0, stop: 5, budget: true },
      { name: 'api', replicas: 3, start: 5, stop: 5, needs: 'web' },
      { name: 'agent', kind: 'DaemonSet', start: 0, isCritical: true },
    ],
    bad: { ...CUT_OFF, on: 'w-4' },
    life: [
      { what: 'deploy', symptom: 120, app: 'web', at: -1_500 },
      { what: 'worker dies', at: 372 },
    ],
    spec: { stages: [{ nodes: 1, soak: '5m' }] },
  })

  expect(ends).toMatchObject([{ type: 'WorkloadsUnhealthy', said: expect.stringContaining('default/api') }])
})
