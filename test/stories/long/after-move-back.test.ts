import { describe, expect, it } from 'vitest'
import { play } from '../case.ts'
import type { App, Story } from '../story.ts'

const app = { name: 'app', kind: 'StatefulSet', on: ['w-2'], volume: 'ReadWriteOnce' } as const
const other = { name: 'other', on: ['w-1', 'w-2', 'w-3', 'w-3'] }
const bad = { app: 'app', symptom: 'crash' } as const
const CRASH = { apps: [app, other], bad }
const STARTS_FIRST = { apps: [{ name: 'app', on: ['w-2'] }, other], spec: { drain: { startFirst: 'auto' } } }
const FAULTS: [string, Partial<Story>][] = [
  ['a crash', {}],
  ['a pod that is never Ready', { apps: [{ ...app, volume: undefined }, other], bad: { ...bad, symptom: 'unready' } }],
  ['a late crash', { nodes: 9, bad: { ...bad, symptom: 120 } }],
  ['a crash of all apps', { bad: { symptom: 'crash' } }],
  ['a crash on one node', { apps: [{ ...app, on: ['w-3'], prefers: 'w-2' }, other], bad: { ...bad, on: 'w-2' } }],
  ['a crash beside the old pod', STARTS_FIRST],
  ['a failed soak', { spec: { stages: [{ nodes: 1, soak: '5m' }] } }],
]

describe('a retry', () => {
  it.each(FAULTS)('changes no machine after %s, until the cause is repaired', async (_, more) => {
    const [stop, retry, repaired] = await play({
      ...CRASH,
      ...more,
      runs: [{}, { plansFirst: true }, { first: 'repair' }],
    })

    expect(retry).toMatchObject({ type: stop?.type, stopped: [], ready: { app: 1, other: 4 } })
    expect(stop?.type).toMatch(/WorkloadsUnhealthy|SoakFailed/)
    expect(retry?.tainted).toEqual(expect.arrayContaining([...(stop?.tainted ?? [])]))
    expect(retry?.planBefore?.findings).toContainEqual(
      expect.objectContaining({ code: 'workloadTried', subject: expect.stringContaining('default/app') }),
    )
    expect(repaired).toMatchObject({ type: 'done', tainted: [] })
  })

  it.each<[string, Partial<Story>, string[]]>([
    ['a single replica', {}, ['workload']],
    ['one that starts first', STARTS_FIRST, []],
    ['one of several replicas', { apps: [{ ...other, name: 'app' }] }, []],
  ])('is expected to fail only if it takes a workload down: %s', async (_, more, kinds) => {
    const [, retry] = await play({ ...CRASH, ...more, runs: [{}, { plansFirst: true }] })

    expect(retry?.planBefore?.predictedFailures?.map(({ kind }) => kind)).toEqual(kinds)
  })

  it('begins with the node that has taken the pod', async () => {
    const apps = [
      { ...app, on: ['w-2'], onlyOn: ['w-1', 'w-2', 'w-5'] },
      { ...other, on: ['w-2', 'w-3', 'w-4', 'w-5'] },
    ]
    const life = [{ what: 'cordon', on: 'w-2', before: 'moveBack', lasts: 60 }] as const
    const [, retry] = await play({ nodes: 5, apps, bad, life, runs: [{}, { first: 'repair' }] })

    expect(retry).toMatchObject({ type: 'done', stopped: ['w-5', 'w-2', 'w-3', 'w-4'] })
  })

  it('keeps one of two replicas until the other has outlasted the late crash', async () => {
    const apps = [{ name: 'app', on: ['w-2', 'w-3'], onlyOn: ['w-1', 'w-2', 'w-3'] }]
    const life = [{ what: 'cordon', on: 'w-2', after: 'w-2 returns' }] as const
    const [, retry] = await play({ apps, bad: { ...bad, symptom: 60 }, machineSeconds: 200, life, runs: [{}, {}] })

    expect(retry).toMatchObject({ type: 'WorkloadsUnhealthy', harms: [], fewest: { app: 1 } })
  })

  it('finishes the long watch of a pod that starts slowly', async () => {
    const apps = [{ ...app, mount: 400, prefers: 'w-1' }, other]
    const [, retry] = await play({ nodes: 6, machineSeconds: 400, apps, bad: { ...bad, symptom: 280 }, runs: [{}, {}] })

    expect(retry).toMatchObject({ type: 'WorkloadsUnhealthy', stopped: [] })
  })

  it('is not done if the pod fails again in the place of old damage', async () => {
    const apps = [{ name: 'app', on: ['w-2', 'w-3'], prefers: 'w-1' }]
    const life = [{ what: 'pod fails', on: 'w-3', after: 'run 1 ends' }] as const
    const [, retry] = await play({
      apps,
      bad: { ...bad, on: 'w-1' },
      life,
      runs: [{}, { pause: 92_000, spec: { nodes: ['w-3'] } }],
    })

    expect(retry).toMatchObject({ type: 'WorkloadsUnhealthy', ready: { app: 2 } })
  })

  it('keeps the taint until its window opens', async () => {
    const windows = [{ days: ['Mon'], start: '06:00', duration: '2h', timeZone: 'UTC' }]
    const life = [{ what: 'restart', after: 'run 1 ends', at: 2_000 }] as const
    const [, retry] = await play({
      apps: [{ ...app, prefers: 'w-1' }, other],
      bad,
      life,
      runs: [{}, { spec: { windows } }],
    })

    expect(retry?.downSeconds.app).toBeLessThan(300)
  })

  it.each([
    ['before the pod has proven the repair', 445, ['w-1']],
    ['after that', 520, []],
  ])('restores the taint only if it is cancelled %s', async (_, at, tainted) => {
    const life = [{ what: 'cancel now', after: 'run 1 ends', at }] as const
    const [, retry] = await play({ ...CRASH, life, runs: [{}, { first: 'repair' }] })

    expect(retry).toMatchObject({ type: 'cancelled', tainted })
    expect(retry?.moves.map((move) => move.app)).toContain('app')
  })

  it('attracts no other pod to the node of the failure', async () => {
    const apps = [
      { name: 'other', replicas: 16 },
      { ...app, on: ['w-7'], prefers: 'w-7' },
    ]
    const life = [{ what: 'deploy', app: 'app', after: 'run 1 ends', at: 500 }] as const
    const [, retry] = await play({ nodes: 8, apps, bad: { symptom: 'unready' }, life, runs: [{}, {}] })

    expect(retry?.downSeconds.app).toBeLessThan(60)
  })

  it('keeps the old pod of a single replica running, with drain.startFirst', async () => {
    const ends = await play({ bad, ...STARTS_FIRST, runs: [{}, {}, { first: 'repair' }] })

    expect(ends.map(({ fewest }) => fewest.app)).toEqual([1, 1, 1])
  })

  it('waits for its maintenance window before it moves a pod', async () => {
    const windows = [{ days: ['Mon'], start: '12:00', duration: '2h', timeZone: 'UTC' }]
    const [, retry] = await play({ ...CRASH, runs: [{}, { spec: { windows } }] })

    expect(retry?.moves[0]?.at).toBeGreaterThanOrEqual(12 * 3600)
  })

  it('changes no machine after a person has moved the pod that a cancel had left', async () => {
    const life = [
      { what: 'cancel now', after: 'w-2 is cordoned', at: 80 },
      { what: 'cordon', on: 'w-1', after: 'run 1 ends', lasts: 60 },
      { what: 'delete pods', on: 'w-1', after: 'run 1 ends', at: 5 },
    ] as const
    const [, retry] = await play({ bad, apps: [{ ...app, prefers: 'w-1' }, other], life, runs: [{}, {}] })

    expect(retry).toMatchObject({ type: 'WorkloadsUnhealthy', stopped: [], ready: { app: 1 } })
    expect(retry?.plan?.findings?.map(({ code }) => code)).toContain('workloadTried')
  })

  it('changes no machine while that person keeps the changed node cordoned', async () => {
    const life = [
      { what: 'cancel now', after: 'w-2 is cordoned', at: 80 },
      { what: 'cordon', on: 'w-1', after: 'run 1 ends' },
      { what: 'delete pods', on: 'w-1', after: 'run 1 ends', at: 5 },
    ] as const
    const [, retry] = await play({ ...CRASH, life, runs: [{}, {}] })

    expect(retry).toMatchObject({ type: 'WorkloadsUnhealthy', stopped: [] })
  })

  it.each<[string, Partial<Story>]>([
    ['a cancel', { life: [{ what: 'cancel', after: 'run 1 ends', at: 460 }] }],
    ['a very late crash', { bad: { ...bad, symptom: 400 }, spec: { stages: [{ nodes: 1, soak: '30m' }] } }],
  ])('moves the pod back again after %s', async (_, more) => {
    const [, retry] = await play({ ...CRASH, ...more, runs: [{}, {}] })

    expect(retry?.result?.applications?.failedPods).toMatchObject([{ runsAgain: true }])
  })

  it('finishes with a warning if the node has filled up', async () => {
    const apps = [
      { ...app, prefers: 'w-1' },
      { name: 'filler', replicas: 2, pinnedTo: 'w-1' },
    ]
    const life = [{ what: 'create', app: 'filler', after: 'run 1 ends' }] as const
    const [, retry] = await play({ room: 2, apps, bad, life, runs: [{}, { first: 'repair' }] })

    expect(retry).toMatchObject({ type: 'done', tainted: [] })
    expect(retry?.said).toContain('StatefulSet default/app has not run on w-1 since it failed there')
  })

  it('does not stop early at a pod that only awaits its restart after the repair', async () => {
    const runs = [{ spec: { workloads: { moveBack: false } } }, { first: 'repair', pause: 1 }] as const

    expect(await play({ ...CRASH, runs })).toMatchObject([{}, { type: 'done' }])
  })
})

it('removes the taint in an undo', async () => {
  const [, undo] = await play({ ...CRASH, runs: [{}, { spec: { undo: true } }] })

  expect(undo).toMatchObject({ type: 'done', tainted: [], fewest: { app: 1 } })
})

it('begins an undo with the node on which a pod has failed, so that no pod moves there', async () => {
  const apps = [{ ...app, on: ['w-3'], prefers: 'w-2' }, other]
  const [, undo] = await play({ apps, bad: { ...bad, on: 'w-2' }, runs: [{}, { spec: { undo: true } }] })

  expect(undo).toMatchObject({ type: 'done', stopped: ['w-2', 'w-1'], tainted: [] })
})

it('proves an undo once', async () => {
  const [, undo] = await play({ ...CRASH, apps: [app], runs: [{}, { spec: { undo: true } }] })

  expect(undo?.seconds).toBeLessThan(110)
})

describe('after accept', () => {
  const runs = [{}, { follows: 'accept' }] as const
  const replicas = { ...other, name: 'app' }

  it.each<[string, App, Partial<Story>?]>([
    ['a single replica', app],
    ['a single replica that starts first', { name: 'app', on: ['w-2'] }, { spec: { drain: { startFirst: 'auto' } } }],
    ['a Deployment', replicas],
    ['a Deployment that is never Ready', replicas, { bad: { ...bad, symptom: 'unready' } }],
    ['a StatefulSet', { ...replicas, kind: 'StatefulSet' }],
  ])('the fault of %s stops nothing, and each step says that it goes down', async (_, one, more) => {
    const [, end] = await play({ bad, apps: [one, other], runs, ...more })

    expect(end).toMatchObject({ type: 'done', tainted: [], givenUp: [expect.stringContaining('default/app')] })
    expect(end?.plan?.findings).toContainEqual(expect.objectContaining({ code: 'outageAccepted' }))
    expect(end?.result?.applications?.outages.workloads).toMatchObject([{ isStillDown: true }])
  })

  it('the clients that have failed with their server stop nothing either', async () => {
    const client = { name: 'client', on: ['w-3'], uses: { app: 'app', symptom: 'unready' } } as const
    const [, end] = await play({ bad, apps: [app, client, other], runs })

    expect(end).toMatchObject({ type: 'done', givenUp: ['StatefulSet default/app', 'Deployment default/client'] })
  })

  it('a program that cannot run twice moves, and runs', async () => {
    const bot = { name: 'bot', on: ['w-2'], start: 0, lock: 10 }
    const ends = await play({ apps: [bot, other], spec: { drain: { startFirst: 'auto' } }, runs })

    expect(ends[1]).toMatchObject({ type: 'done', ready: { bot: 1 } })
  })

  it('the outage of another workload still stops the rollout', async () => {
    const life = [{ what: 'outage', app: 'other', after: 'w-2 stops' }] as const

    expect(await play({ ...CRASH, life, runs })).toMatchObject([{}, { type: 'WorkloadsUnhealthy' }])
  })
})
