import { describe, expect, it } from 'vitest'
import { EVICTS_FIRST, play } from '../case.ts'
import type { App, LifeEvent, Story } from '../story.ts'

const app = { name: 'app', kind: 'StatefulSet', on: ['w-2'], volume: 'ReadWriteOnce' } as const
const writer = { name: 'app', on: ['w-2'], volume: 'ReadWriteMany', stop: 20 } as const
const other = { name: 'other', on: ['w-1', 'w-2', 'w-3', 'w-3'] }
const bad = { app: 'app', symptom: 'crash' } as const
const CRASH = { apps: [app, other], bad }
const OFF = { workloads: { moveBack: false } }
const STOPS = { type: 'WorkloadsUnhealthy', cordoned: [] }
const RUNS_AGAIN = { ...STOPS, ready: { app: 1 }, finishedPods: [] }

describe('a pod that fails on a changed node', () => {
  it('runs again on an unchanged node within four minutes, and the result says so', async () => {
    const [end] = await play(CRASH)

    expect(end).toMatchObject({ ...RUNS_AGAIN, changed: ['w-1'], tainted: ['w-1'] })
    expect(end?.downSeconds.app).toBeLessThan(240)
    expect(end?.result?.applications).toMatchObject({
      outages: { count: 1, unplanned: 1, workloads: [{ workload: 'StatefulSet default/app', isStillDown: false }] },
      failedPods: [{ pod: 'default/app-0', node: 'w-1', exitCode: 1, movedTo: ['w-2'], runsAgain: true }],
      avoidedNodes: ['w-1'],
    })
    expect(end?.result?.applications?.failedPods).toMatchObject([{ node: 'w-1', movedTo: ['w-2'], runsAgain: true }])
  })

  it.each<[string, Partial<Story>]>([
    [
      'has no volume, and is never Ready',
      { apps: [{ ...app, volume: undefined }, other], bad: { ...bad, symptom: 'unready' } },
    ],
    ['crashes after two minutes', { nodes: 9, bad: { ...bad, symptom: 120 } }],
    ['prefers the changed node', { apps: [{ ...app, prefers: 'w-1' }, other] }],
    ['has a budget that needs no pod', { apps: [{ ...app, budget: true }, other] }],
    ['is a writer', { apps: [writer, other] }],
    ['is a writer with such a budget', { apps: [{ ...writer, budget: true }, other] }],
  ])('moves back if it %s', async (_, more) => {
    expect(await play({ ...CRASH, ...more })).toMatchObject([RUNS_AGAIN])
  })

  it('moves back after a soak, which ends early', async () => {
    const [end] = await play({ ...CRASH, spec: { stages: [{ nodes: 1, soak: '30m' }] } })

    expect(end).toMatchObject({ ...RUNS_AGAIN, type: 'SoakFailed' })
    expect(end?.downSeconds.app).toBeLessThan(300)
  })

  it('moves back from a node that starts no pod, which stays cordoned', async () => {
    const ends = await play({ ...CRASH, bad: { symptom: 'stuck' } })

    expect(ends).toMatchObject([{ ready: { app: 1, other: 4 }, cordoned: ['w-1'] }])
  })

  it('finds the 3 unchanged nodes among 30, and only its node keeps the taint', { timeout: 120_000 }, async () => {
    const life = [{ what: 'change turns bad', after: 'w-27 returns' }] as const
    const apps = [{ ...app, prefers: 'w-1' }, other]
    const [end] = await play({ nodes: 30, apps, bad, life, spec: { limit: 27 } })

    expect(end).toMatchObject({ ...RUNS_AGAIN, changed: { length: 27 }, tainted: ['w-1'] })
  })

  it('stays with workloads.moveBack: false, and gets its whole time', async () => {
    const [end] = await play({ ...CRASH, spec: OFF })

    expect(end).toMatchObject({ ...STOPS, ready: { app: 0 }, tainted: [] })
    expect(end?.downSeconds.app).toBeGreaterThan(600)
    expect(end?.result?.applications?.down).toEqual([expect.stringContaining('default/app')])
  })

  it('stays if its new version is Ready for a moment, because that would cost the old version its pods', async () => {
    const life = [{ what: 'deploy', symptom: 'crash', at: -1_500 }] as const
    const apps = [
      { name: 'app', replicas: 6, start: 0, stop: 5 },
      { name: 'other', replicas: 2 },
    ]
    const spec = { drain: { startFirst: 'auto' } }
    const [end] = await play({ apps, bad: { ...bad, symptom: 'unready' }, life, spec })

    expect(end?.ready.app).toBeGreaterThan(0)
  })

  it('moves back once it counts as failing, if another app has stopped the rollout early', async () => {
    const apps = [app, { name: 'hanging', on: ['w-2'], prefers: 'w-1' }, other]
    const life = [{ what: 'broken place', app: 'hanging', on: 'w-1' }] as const
    const [end] = await play({ spec: EVICTS_FIRST, apps, bad, life })

    expect(end?.ready).toMatchObject({ app: 1, hanging: 1 })
    expect(end?.downSeconds.hanging).toBeGreaterThan(300)
    expect(end?.downSeconds.app).toBeLessThan(450)
  })

  it('stays within its startup probe', async () => {
    const [end] = await play({ apps: [{ ...app, start: 900, hasStartupProbe: true }, other] })

    expect(end).toMatchObject({ ...STOPS, tainted: [] })
  })

  it('has its crashed clients back at the end', async () => {
    const [end] = await play({ bad, apps: [app, { ...other, uses: { app: 'app', symptom: 'crash' } }] })

    expect(end?.ready).toEqual({ app: 1, other: 4 })
    expect(end?.result?.applications?.remedies).toBeUndefined()
  })

  it('needs a person first if it is sealed after its move', async () => {
    const [end] = await play({ bad, apps: [{ ...app, sealedFor: 9_999 }, other] })

    expect(end?.remedies[0]?.text).toBe('unseal pod default/app-0')
  })

  it('is evicted only once if it returns to that node', async () => {
    const [end] = await play({ ...CRASH, apps: [{ ...app, prefers: 'w-1', ignoresTaints: true }, other] })

    expect(end?.result?.applications?.failedPods).toMatchObject([{ movedTo: ['w-1'] }, { runsAgain: false }])
  })

  it.each([0, 1.5, 10, 25])('moves back although the worker dies after %d s', async (at) => {
    const life = [{ what: 'worker dies', after: 'w-1 is tainted', at }] as const
    const [end] = await play({ ...CRASH, apps: [writer, other], life })

    expect(end).toMatchObject({ ...RUNS_AGAIN, tainted: ['w-1'] })
    expect(end?.result?.applications).toMatchObject({ outages: { isPartial: true }, failedPods: [{ runsAgain: true }] })
  })

  it.each<[LifeEvent['what'], number]>([
    ['cancel', 0],
    ['cancel now', 0],
    ['cancel now', 10],
  ])('keeps the first failure, and leaves no stopped pod, at a %s after %d s', async (what, at) => {
    const ends = await play({ ...CRASH, apps: [writer, other], life: [{ what, after: 'w-1 is tainted', at }] })

    expect(ends).toMatchObject([{ ...STOPS, finishedPods: [], ...(what === 'cancel' && RUNS_AGAIN) }])
  })
})

describe('the last unchanged machine', () => {
  it.each([5, 0])('stays until its evicted app runs elsewhere, with a start of %d s', async (start) => {
    const ends = await play({ bad, apps: [{ ...app, on: ['w-3'], start }, other] })

    expect(ends).toMatchObject([{ ...RUNS_AGAIN, changed: ['w-1', 'w-2'] }])
  })

  it('waits neither for a pinned database nor for its client', async () => {
    const client = { name: 'client', on: ['w-3'], uses: { app: 'app', symptom: 'unready' } } as const
    const [end] = await play({ apps: [{ ...app, on: ['w-3'], pinnedTo: 'w-3' }, client, other] })

    expect(end?.type).toBe('done')
    expect(end?.downSeconds.app).toBeLessThan(90)
  })
})

describe('the wait for a workload', () => {
  it('ends early also during a drain that another app holds', async () => {
    const slow = { name: 'slow', on: Array(6).fill('w-2'), start: 200 }
    const [end] = await play({ bad, apps: [app, other, slow, { name: 'more', on: Array(8).fill('w-3') }] })

    expect(end).toMatchObject(RUNS_AGAIN)
    expect(end?.downSeconds.app).toBeLessThan(240)
  })

  it.each<[string, Partial<Story>]>([
    ['is only slow', { apps: [{ ...app, start: 500 }, other] }],
    [
      'lacks an outside server for a while',
      { life: [{ what: 'outage', symptom: 'crash', after: 'w-2 is cordoned', lasts: 100 }] },
    ],
    [
      'crashes until a slow database is back',
      { apps: [{ ...app, uses: { app: 'db', symptom: 'crash' } }, { ...app, name: 'db', start: 200 }, other] },
    ],
  ])('lets a good change pass whose pod %s', async (_, more) => {
    expect(await play({ apps: [app, other], ...more })).toMatchObject([{ type: 'done', tainted: [] }])
  })

  it.each<[string, App]>([
    ['is within its limit', { ...other, name: 'app' }],
    ['cannot move', { ...app, pinnedTo: 'w-2' }],
  ])('ends before its time limit if the crashing workload %s', async (_, one) => {
    const [end] = await play({ bad, apps: [one, other] })

    expect(end?.type).toBe('WorkloadsUnhealthy')
    expect(end?.seconds).toBeLessThan(600)
  })

  it('causes one notification after a minute of an outage, even while a machine restarts', async () => {
    const life = [{ what: 'change turns bad', after: 'w-2 stops' }] as const
    const [end] = await play({ ...CRASH, life, machineSeconds: 300, spec: { notify: ['team'] } })
    const [alarm, failed] = [end?.notifications[1], end?.notifications.at(-1)]

    expect(alarm).toMatchObject({ event: 'blocked', text: expect.stringContaining('default/app has no working pod') })
    expect((failed?.at ?? 0) - (alarm?.at ?? 0)).toBeGreaterThan(150)
    expect(failed?.text).toContain('runs again')
  })

  it('causes none while the rollout waits for its next window', async () => {
    const windows = [{ days: ['Mon', 'Tue'], start: '00:30', duration: '30m', timeZone: 'UTC' }]
    const life = [{ what: 'outage', symptom: 'crash', at: 5_000, lasts: 600 }] as const
    const [end] = await play({
      nodes: 4,
      machineSeconds: 400,
      apps: [app, other],
      life,
      spec: { windows, notify: ['team'] },
    })

    expect(end?.seconds).toBeGreaterThan(80_000)
    expect(end?.notifications.map(({ event }) => event)).toEqual(['started', 'done'])
  })

  it('causes none for planned outages and old damage, which only the last one names', async () => {
    const apps = [{ ...app, pinnedTo: 'w-2', start: 100 }, other, { name: 'old' }]
    const life = [{ what: 'outage', app: 'old', symptom: 'crash', at: -1_000 }] as const
    const [end] = await play({ apps, life, machineSeconds: 200, spec: { notify: ['team'] } })

    expect(end?.notifications.map(({ event }) => event)).not.toContain('blocked')
    expect(end?.notifications.at(-1)?.text).toMatch(/Down as planned: default\/app \(5m[^,]*\n/)
  })
})

describe('the first advice brings back a pod that', () => {
  const dns = [
    { name: 'dns', on: ['w-2', 'w-3'] },
    { name: 'app', on: ['w-3'], needs: 'dns' },
  ]

  it.each<[string, Partial<Story>]>([
    ['noderoll may not move', { spec: OFF }],
    ['is a writer', { spec: OFF, apps: [writer, other] }],
    ['has returned to its node', { apps: [{ ...app, prefers: 'w-1', ignoresTaints: true }, other] }],
    ['a cancel has left', { life: [{ what: 'cancel now', after: 'w-2 is cordoned', at: 60 }] }],
    ['is pinned, under a budget that needs no pod', { apps: [{ ...app, pinnedTo: 'w-2', budget: true }, other] }],
    ['cannot reach its server on a changed node', { apps: dns, bad: { symptom: 'cut off' } }],
  ])('%s', async (_, more) => {
    const [stop, next] = await play({ ...CRASH, ...more, runs: [{}, { follows: /./ }] })

    expect(stop?.ready.app).toBe(0)
    expect(stop?.remedies[0]).toEqual(stop?.result?.applications?.remedies?.[0])
    expect((stop?.remedies[0]?.kind === 'undo' ? next?.ready : next?.readyBefore)?.app).toBe(1)
  })
})

it('undoes a change beside a broken pod whose budget needs none, and its plan expects that', async () => {
  const apps = [{ ...app, budget: true, prefers: 'w-1' } as const, other]
  const [, undo] = await play({ apps, bad, spec: OFF, runs: [{}, { spec: { undo: true } }] })

  expect(undo).toMatchObject({ type: 'done', ready: { app: 1 } })
  expect(undo?.plan?.findings?.filter(({ fails }) => fails)).toEqual([])
})
