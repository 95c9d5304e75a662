import { describe, expect, it } from 'vitest'
import { play } from '../case.ts'
import { playDrains } from '../drain/case.ts'
import { type DrainStory, loopOver, MOVE, newPool } from '../drain/story.ts'
import { DNS } from '../draw-test-pod.ts'
import type { App, LifeEvent } from '../story.ts'

const WEB: App = { name: 'web', replicas: 4 }
const DB: App = { name: 'db', kind: 'StatefulSet', volume: 'ReadWriteOnce', on: ['w-2'], prefers: 'w-1' }
const IN_SOAK = { after: 'the selection is empty', at: 200 } as const

describe('the all-clear', () => {
  const move = async (more: Partial<DrainStory>, ignore?: string[]) =>
    (
      await playDrains({
        apps: [WEB, DNS],
        network: {},
        added: newPool(3),
        hasNoControl: true,
        steps: [{ do: 'drain', asked: { ...MOVE, ...(ignore && { ignore }) } }],
        ...more,
      })
    )[0]
  const outage: LifeEvent = { what: 'outage', lasts: 20, ...IN_SOAK }

  it.each<[string, Partial<DrainStory>, string[]]>([
    ['nothing happens', {}, []],
    ['an app is down for 20 s', { life: [outage] }, ['workloadDown']],
    [
      'a new worker follows that outage',
      { life: [outage, { what: 'worker dies', ...IN_SOAK, at: 400 }] },
      ['workloadDown'],
    ],
    [
      'an app goes down while no worker runs',
      {
        life: [
          { what: 'worker dies', ...IN_SOAK },
          { ...outage, at: 202, lasts: 150 },
        ],
      },
      ['workloadDown'],
    ],
    [
      'a kubelet has evicted a pod long before the move',
      {
        addedBefore: 1_900,
        apps: [WEB, { name: 'early', pool: 'new' }, DNS],
        life: [{ what: 'kubelet evicts', app: 'early', at: -1_500 }],
      },
      [],
    ],
    ['a kubelet evicts a pod', { life: [{ what: 'kubelet evicts', ...IN_SOAK }] }, ['failsOnNewNode']],
    ['one pod of four is not Ready for 20 s', { life: [{ what: 'pod fails', lasts: 20, ...IN_SOAK }] }, []],
    [
      'a client fails while its database moves',
      { apps: [{ ...WEB, uses: { app: 'db', symptom: 'unready' } }, { ...DB, on: ['w-3'], start: 60 }, DNS] },
      [],
    ],
    [
      'a spot node vanishes with a single replica',
      { apps: [{ name: 'admin', prefers: 'n-1' }, DNS], life: [{ what: 'node vanishes', on: 'n-1', ...IN_SOAK }] },
      [],
    ],
  ])('if %s', async (_, more, doubts) => {
    expect(await move(more)).toMatchObject({ type: 'done', doubts })
  })

  it('is denied for an app that flaps through the soak', async () => {
    const end = await move({ bad: { app: 'web', symptom: 'flaps' }, life: [{ what: 'change turns bad', ...IN_SOAK }] })

    expect(end.downSeconds.web).toBeGreaterThan(200)
    expect(end.result?.allClear).toBeUndefined()
  })

  it('comes if the user names the app that was down', async () => {
    expect(await move({ life: [outage] }, ['default/web'])).toMatchObject({ result: { allClear: true } })
  })
})

describe('an outage that begins after the last check', () => {
  const apps = [WEB, { name: 'shop', on: ['w-3'] }]
  const late = (lasts?: number): LifeEvent[] => [{ what: 'outage', app: 'shop', before: 'release', lasts }]

  it('denies the success, and the next rollout succeeds once it has ended', async () => {
    const ends = await play({ apps, life: late(200), runs: [{}, {}] })

    expect(ends).toMatchObject([{ type: 'WorkloadsUnhealthy', account: { down: ['shop'] } }, { type: 'done' }])
  })

  it('does not if it ends within a minute', async () => {
    const [end] = await play({ apps, life: late(30) })

    expect(end).toMatchObject({ type: 'done', ready: { shop: 1 } })
    expect(end?.result?.applications?.down).toBeUndefined()
  })

  it('does not if the spec skips that app', async () => {
    const spec = { workloads: { skip: [{ namespace: 'default', matchLabels: { app: 'shop' } }] } }

    expect(await play({ apps, life: late(), spec })).toMatchObject([{ type: 'done', ready: { shop: 0 } }])
  })
})

it('is not done while the single replica of a dead node is down', async () => {
  const apps = [WEB, { ...DB, on: ['spot'] }]
  const [end] = await play({ apps, life: [{ what: 'node dies', on: 'spot', after: 'w-2 returns' }] })

  expect(end).toMatchObject({ type: 'WorkloadsUnhealthy', account: { down: ['db'] } })
})

it('ends a drain well beside a pod that the plan has named as waiting for its node', async () => {
  const [end] = await playDrains({
    apps: [WEB, { name: 'local', pinnedTo: 'w-1' }],
    steps: [{ do: 'drain', asked: { names: ['w-1'] } }],
  })

  expect(end).toMatchObject({ type: 'done', result: { applications: { down: ['Deployment default/local'] } } })
})

it('continues the clocks of the watch on a new worker', async () => {
  const story = { apps: [DB, WEB], bad: { app: 'db', symptom: 'no image' }, isExact: true } as const
  const [usual] = await play(story)
  const [end] = await play({ ...story, life: [{ what: 'worker dies', after: 'w-2 is cordoned', at: 160 }] })

  expect(end).toMatchObject({ type: 'WorkloadsUnhealthy', ready: { db: 1 } })
  expect(end?.downSeconds.db).toBeLessThan((usual?.downSeconds.db ?? 0) + 60)
})

it('undoes the change if the watch ends a soak', async () => {
  const [end] = await play({
    apps: [{ name: 'web', on: ['w-2'], prefers: 'w-1' }],
    bad: { app: 'web', symptom: 'crash' },
    life: [{ what: 'change turns bad', after: 'w-1 returns', at: 200 }],
    spec: { stages: [{ nodes: 1, soak: '20m' }], onSoakFailure: 'undo' },
  })

  expect(end).toMatchObject({ type: 'SoakFailed', changed: [], ready: { web: 1 } })
  expect(end?.seconds).toBeLessThan(900)
})

it('names the pods that stay on the new nodes after a stop', async () => {
  const [end] = await playDrains({
    apps: [{ name: 'admin', on: ['w-1'] }, { ...WEB, on: ['w-2', 'w-2', 'w-3', 'w-3'] }, DNS],
    network: {},
    added: newPool(2),
    bad: { app: 'web', symptom: 'crash' },
    steps: [{ do: 'drain', asked: MOVE }],
  })

  expect(end.places.admin?.[0]).toMatch(/^n-/)
  expect(end.said).toMatch(/Still on new nodes: default\/admin-/)
})

describe('the next drain', () => {
  const W1 = { do: 'drain', asked: { names: ['w-1'] }, pause: 30 } as const
  const db: App = { ...DB, on: ['w-1'], prefers: 'n-1' }
  const cutOff = {
    nodes: 4,
    added: newPool(1),
    apps: [db, { name: 'shop', on: ['w-3'], needs: 'db' }],
    bad: { symptom: 'cut off' },
    hasNoControl: true,
  } as const

  it('does not succeed beside what the last one has left down, until the user follows its advice', async () => {
    const named = { ...W1, asked: { ...W1.asked, ignore: ['default/shop'] } }
    const ends = await playDrains({ ...cutOff, steps: [W1, W1, W1, named, W1] })

    expect(ends.map(({ type }) => type)).toEqual([...Array(3).fill('WorkloadsUnhealthy'), 'done', 'done'])
    expect(ends[2]?.remedies.map(({ spec }) => spec)).toContainEqual({ drainNodes: { ignore: ['default/shop'] } })
  })

  it('succeeds after a repair', async () => {
    const ends = await playDrains({ ...cutOff, steps: [W1, { do: 'repair' }, W1] })

    expect(ends).toMatchObject([{ type: 'WorkloadsUnhealthy' }, { type: 'done' }])
  })

  it('does not succeed beside what a cancel has left down', async () => {
    const life = [{ what: 'cancel now', after: 'w-1 is cordoned', at: 40 }] as const
    const ends = await playDrains({
      ...cutOff,
      apps: [db],
      bad: { app: 'db', symptom: 'unready' },
      life,
      steps: [W1, W1],
    })

    expect(ends).toMatchObject([{ type: 'cancelled' }, { type: 'WorkloadsUnhealthy' }])
  })

  const NODES = ['w-1', 'w-2', 'w-3']
  const tied = NODES.map((node): App => ({ name: `db-${node}`, kind: 'StatefulSet', pinnedTo: node, start: 100 }))

  it('ends a loop whose maintenance has broken a pod that waited for its node', async () => {
    const ends = await playDrains({ apps: tied, bad: { symptom: 'crash' }, steps: loopOver(NODES) })

    expect(ends).toMatchObject([{ type: 'done' }, { type: 'WorkloadsUnhealthy', cordoned: [] }])
  })

  it('goes on in a loop whose pods need time to return', async () => {
    const ends = await playDrains({ apps: tied, steps: loopOver(NODES) })

    expect(ends.map(({ type }) => type)).toEqual(['done', 'done', 'done'])
  })

  it('gives a client in its back-off one more start after a slow database', async () => {
    const apps: App[] = [
      { ...db, start: 330 },
      { name: 'api', on: ['w-3'], uses: { app: 'db', symptom: 'crash' } },
    ]

    expect(await playDrains({ apps, steps: [W1], isExact: true })).toMatchObject([
      { type: 'done', places: { api: ['w-3'] } },
    ])
  })

  it('moves a crashing database back without waiting for another that starts slowly', async () => {
    const apps = [db, { ...db, name: 'slow', start: 500, prefers: 'w-2' }]
    const [end] = await playDrains({ ...cutOff, apps, bad: { app: 'db', symptom: 'crash' }, steps: [W1] })

    expect(end.downSeconds.db).toBeLessThan(400)
  })
})
