import { describe, expect, it } from 'vitest'
import { NO_TEST_POD, play } from '../case.ts'
import { REBOOT, UNHEALTHY } from '../cases/words.ts'
import type { App, End, Story } from '../story.ts'

const FROM_INIT = { slowStart: true, drain: { startFirst: 'auto' } }
const db = { name: 'db', kind: 'StatefulSet', on: ['w-2'], volume: 'ReadWriteOnce' } as const
const other = { name: 'other', on: ['w-1', 'w-2', 'w-3', 'w-3'] }
const bad = { app: 'db', symptom: 'crash' } as const
const again = { onlyAfter: 'stop', pause: 1_500 } as const
const UNDO = [{}, { spec: { undo: true } }] as const
const SLOW_ATTACHMENT = 'timed out waiting for external-attacher of disk.csi.azure.com CSI driver to attach volume data'

const spread = (nodes: number): App => ({ name: 'other', replicas: 2 * nodes })
const commandsOf = (end?: End) => end?.remedies.flatMap(({ command, further = [] }) => [command, ...further]).join('\n')
const movedBy = (end?: End) => end?.result?.applications?.failedPods?.filter(({ movedTo }) => movedTo) ?? []

async function playWithToll(story: Story) {
  const ends = await play({ ...story, hasToll: true, hasNoControl: true })
  expect(ends.flatMap(({ harms }) => harms).filter(({ kind }) => kind === 'worse_than_waiting')).toEqual([])
  return { ends, types: ends.map(({ type }) => type), ...ends.at(-1)?.toll }
}

describe('during an outside fault', () => {
  const store = (more: Partial<App>, symptom: 'crash' | 'unready', lasts: number): Story => ({
    nodes: 5,
    apps: [
      { name: 'store', kind: 'StatefulSet', on: ['w-1', 'w-2', 'w-3'], start: 10, ...more },
      { name: 'other', on: [1, 2, 3, 4, 4, 4, 5, 5, 5].map((at) => `w-${at}`) },
    ],
    life: [{ what: 'outage', symptom, after: 'w-4 stops', lasts }],
  })

  it.each([
    ['its quorum', store({ quorum: true }, 'crash', 180)],
    ['its quorum after a stop', store({ quorum: true }, 'unready', 900)],
    ['its data', store({ copies: true }, 'crash', 180)],
    ['its data after a stop', store({ copies: true }, 'crash', 700)],
  ])('a store keeps %s', async (_, story) => {
    expect(await playWithToll(story)).toMatchObject({ working: { store: 3 }, erased: [] })
  })

  it.each<[string, Partial<App>, number]>([
    ['a budget', { budget: true }, 0],
    ['its data in emptyDirs', { copies: true }, 0],
    ['a member whose move has not helped', {}, 1],
    ['a Deployment, whose move has not helped', { kind: 'Deployment' }, 1],
  ])('no advice ends a pod of a store with %s', async (_, more, moved) => {
    const [end] = await play({ ...store(more, 'crash', 3_000), spec: REBOOT })

    expect([end?.type, movedBy(end).length, end?.tainted]).toEqual([UNHEALTHY, moved, []])
    expect(commandsOf(end)).not.toContain('kubectl')
  })

  it.each<Partial<App>>([{ copies: true }, { quorum: true }])('an undo keeps a store with %j', async (more) => {
    const ends = await play({ ...store(more, 'crash', 2_400), runs: UNDO, hasToll: true })

    expect(ends[1]).toMatchObject({ changed: [], toll: { working: { store: 3 }, erased: [] } })
    expect(ends[1]?.said).not.toContain('take the change back')
  })

  it.each(['crash', 200] as const)(
    'that hides the cure of a bad change (%s), a retry still rescues the pod',
    async (symptom) => {
      const life = [{ what: 'outage', symptom: 'crash', after: 'w-1 is tainted', lasts: 60 }] as const
      const [, retry] = await play({ nodes: 7, apps: [db, spread(7)], bad: { ...bad, symptom }, life, runs: [{}, {}] })

      expect([retry?.type, movedBy(retry)]).toMatchObject([UNHEALTHY, [{ runsAgain: true }]])
    },
  )

  it('a workload that its move has not cured moves no more, and its retry passes --strict', async () => {
    const runs = [{}, { pause: 10 }, { pause: 3_000, plansFirst: true }]
    const ends = await play({ ...store({ kind: 'Deployment' }, 'crash', 3_000), runs })

    expect(ends.map((end) => `${end.type} ${movedBy(end).length}`)).toEqual([
      `${UNHEALTHY} 1`,
      `${UNHEALTHY} 0`,
      'done 0',
    ])
    expect(ends[2]?.planBefore?.findings?.map(({ code }) => code)).not.toContain('workloadTried')
  })

  it.each([
    [120, 'done'],
    [180, UNHEALTHY],
  ])('crashes for %d s, of a pod that has worked on its node, end as %s', async (lasts, type) => {
    const life = [{ what: 'outage', symptom: 'crash', after: 'w-2 returns', lasts }] as const

    expect(await play({ apps: [db, other], life })).toMatchObject([{ type }])
  })

  it.each([1_200, 800])('of %d s, the retry is short', async (lasts) => {
    const clients = [1, 2, 3, 4, 5, 6].map((at) => ({ name: `client-${at}`, on: [`w-${at + 1}`], prefers: `w-${at}` }))
    const life = clients.map(({ name: app }) => ({ what: 'outage', app, after: 'w-7 stops', lasts }) as const)
    const [, retry] = await play({ nodes: 9, spec: FROM_INIT, apps: [...clients, spread(9)], life, runs: [{}, again] })

    expect(retry?.type).toBe('done')
    expect(retry?.seconds).toBeLessThan(1_200)
  })

  it('the first advice is no undo if the pod fails on any node', async () => {
    const [end] = await play({
      apps: [db, other],
      life: [{ what: 'outage', symptom: 'crash', after: 'w-2 is cordoned' }],
    })

    expect([movedBy(end).length, end?.remedies[0]?.kind]).toEqual([1, 'repair'])
  })
})

describe('a pod whose volume does not attach', () => {
  it.each([
    ['rpc error: code = DeadlineExceeded desc = volume data failed to attach to node w-1', 1],
    ['rpc error: code = Aborted desc = volume data is not ready for workloads', 1],
    ['rpc error: code = DeadlineExceeded desc = context deadline exceeded', 0],
    ['attachment timeout for volume data', 0],
    [SLOW_ATTACHMENT, 0],
  ])('moves back only if the driver reports a failure: %s', async (attachError, moves) => {
    const [end] = await play({ apps: [{ ...db, attachError }, other], bad: { ...bad, symptom: 'stuck' } })

    expect([end?.type, movedBy(end).length, end?.ready.db]).toEqual([UNHEALTHY, moves, moves])
  })
})

describe('a pod with a volume that shows no fault', () => {
  it.each<[string, Partial<App>, number]>([
    ['replays its log', { start: 720 }, 740],
    ['replays a very long log', { start: 1_500 }, 1_520],
    ['has a startup probe', { start: 840, hasStartupProbe: true }, 860],
    ['has a slow mount', { mount: 900 }, 920],
    ['has a slow attachment', { mount: 1_500, attachError: SLOW_ATTACHMENT }, 1_520],
    ['needs a person', { needsPerson: true }, 750],
  ])('starts only once if it %s', async (_, more, mostSeconds) => {
    const { ends, types, down } = await playWithToll({
      spec: FROM_INIT,
      apps: [{ ...db, ...more }, other],
      runs: [{}, again],
    })

    expect(types).toEqual([UNHEALTHY, 'done'])
    expect(down?.db).toBeLessThan(mostSeconds)
    expect(ends[0]?.said).toMatch(
      /default\/db is still starting on w-1.*Next: [^\n]*wait.*\nOr move [^\n]*if it hangs/s,
    )
    expect(commandsOf(ends[0])).not.toContain('db-0')
  })
})

it('advises to wait for a slow database on an unchanged node, too', async () => {
  const [end] = await play({ apps: [{ ...db, on: ['w-1'], start: 1_500 }, other] })

  expect(end?.remedies[0]?.text).toMatch(/^wait for default\/db.*still starting/)
})

it('moves the version that has run first, beside a stuck deploy', async () => {
  const life = [{ what: 'deploy', symptom: 'unready', at: -1_500 }] as const
  const apps = [
    { name: 'web', replicas: 4, start: 0 },
    { name: 'other', replicas: 2, start: 15 },
  ]
  const [end] = await play({ apps, bad: { app: 'web', symptom: 'crash', on: 'w-1' }, life })

  expect(end?.ready.web).toBe(3)
})

it('moves only the stuck pods without a volume, and says why, if it may not list events', async () => {
  const [end] = await play({ spec: NO_TEST_POD, apps: [db, other], bad: { symptom: 'stuck' }, mayNotListEvents: true })

  expect(end?.ready).toEqual({ db: 0, other: 4 })
  expect(end?.result?.warnings.join()).toContain('default/db-0 is slow or broken, because it may not list events')
})

it('moves a pod whose budget opens a moment after the stop', async () => {
  const apps = [{ name: 'db', on: ['w-2', 'w-3', 'w-3'], budget: true } as const]
  const life = [{ what: 'pod fails', on: 'w-3', before: 'moveBack', lasts: 25 }] as const

  expect(await play({ apps, bad, life })).toMatchObject([{ type: UNHEALTHY, ready: { db: 3 } }])
})

it('leaves a standalone Vault where a person has unsealed it', async () => {
  const labels = { 'app.kubernetes.io/name': 'vault', component: 'server' }
  const ends = await play({ apps: [{ ...db, volume: undefined, labels, needsPerson: true }, other], runs: [{}, {}] })

  expect(ends[0]?.remedies[0]?.text).toContain('unseal pod default/db-0')
  expect(ends[1]).toMatchObject({ type: 'done', fewest: { db: 1 } })
})

it('moves the other failing pods at the pace of a drain, after the first one works', async () => {
  const web = { name: 'web', on: Array(8).fill('w-1'), start: 40 }
  const life = [
    { what: 'create', after: 'w-1 returns' },
    { what: 'change turns bad', after: 'w-5 stops' },
  ] as const
  const [end] = await play({ nodes: 8, apps: [web], bad: { symptom: 'crash' }, life, spec: { limit: 5 } })

  expect(end?.ready.web).toBe(8)
  expect(end?.rescues.map((at, _, [first = 0]) => Math.floor((at - first) / 52))).toEqual([0, 1, 1, 2, 2, 3, 3, 4])
})

describe('if all three pods crash', () => {
  const crash = (more: Partial<App>): Story => ({
    nodes: 6,
    apps: [{ name: 'db', on: ['w-1', 'w-2', 'w-3'], ...more }, spread(5)],
    bad,
    life: [{ what: 'change turns bad', after: 'w-4 stops' }],
    spec: { limit: 4 },
  })

  it('each gets its time to start', async () => {
    expect(await play(crash({ start: 280 }))).toMatchObject([{ ready: { db: 3 } }])
  })

  it('and the first lacks its quorum, the first advice brings all back', async () => {
    const ends = await play({ ...crash({ quorum: true, kind: 'StatefulSet' }), runs: [{}, { follows: /./ }] })

    expect(ends.map(({ ready }) => ready.db)).toEqual([0, 3])
  })
})

it.each(['w-1', 'w-3'])('the first advice returns a pod to %s, the only node with its image', async (node) => {
  const apps = [{ ...db, on: [node], hasLostImage: true } as const, spread(4)]
  const [stop, next] = await play({ nodes: 4, apps, runs: [{}, { follows: /./ }] })

  expect(stop?.remedies[0]?.text).toContain(`back on ${node}, which may still have its image`)
  expect([stop?.ready.db, next?.ready.db]).toEqual([0, 1])
})

describe('the last unchanged node that suits a pod', () => {
  const zonal = (zone: number): Story => ({
    nodes: 6,
    zones: 3,
    spec: FROM_INIT,
    apps: [{ ...db, on: [`w-${zone + 4}`], zone }, spread(6)],
  })

  it.each<[string, Story]>([
    ['in a middle zone', zonal(1)],
    [
      'with two nodes at once',
      { ...zonal(0), spec: {}, atOnce: 2, apps: [{ ...db, on: ['w-4'], zone: 0 }, spread(5)] },
    ],
    [
      'beside a pinned user of Longhorn',
      { nodes: 2, hasLonghorn: true, apps: [db, { ...db, name: 'files', pinnedTo: 'w-2' }] },
    ],
    ['beside slow machines', { ...zonal(1), machineSeconds: 600 }],
    ['with a node affinity', { nodes: 6, apps: [{ ...db, on: ['w-4'], onlyOn: ['w-3', 'w-4'] }, spread(6)] }],
    [
      'beside its pinned client',
      {
        nodes: 2,
        apps: [
          db,
          { name: 'web', pinnedTo: 'w-2', uses: { app: 'db', symptom: 'unready' } },
          { name: 'slow', on: ['w-2'], stop: 20 },
        ],
      },
    ],
  ])('takes it back %s', async (_, story) => {
    const [end] = await play({ ...story, bad })

    expect(end?.ready.db).toBe(1)
  })

  it('is the only one that waits for its start', async () => {
    const slow = { ...db, on: ['w-4'], prefers: 'w-3', start: 50 }
    const [free] = await play({ nodes: 6, apps: [slow, spread(6)] })
    const [bound] = await play({ nodes: 6, apps: [{ ...slow, onlyOn: ['w-3', 'w-4'] }, spread(6)] })

    expect([free?.type, bound?.type]).toEqual(['done', 'done'])
    expect((bound?.seconds ?? 0) - (free?.seconds ?? 0)).toBeGreaterThan(30)
  })
})

describe('an undo passes', () => {
  it('the budget of clients that are all down', async () => {
    const web = { name: 'web', replicas: 6, budget: true, uses: { app: 'db', symptom: 'unready' } } as const
    const life = [{ what: 'change turns bad', after: 'w-3 stops' }] as const
    const [, undo] = await play({
      apps: [{ ...db, pinnedTo: 'w-2' }, web],
      bad: { ...bad, symptom: 'unready' },
      life,
      runs: UNDO,
    })

    expect(undo).toMatchObject({ type: 'done', ready: { db: 1, web: 6 }, plan: { predictedFailures: [] } })
    expect(undo?.said).toContain('the undo left pod default/web')
  })

  it.each([undefined, 'auto', [{ matchLabels: { app: 'api' } }]])(
    'a broken webhook, with startFirst %j',
    async (startFirst) => {
      const apps: App[] = [
        { name: 'policy', isWebhook: true, pinnedTo: 'w-1' },
        { name: 'wiki', volume: 'ReadWriteMany', pinnedTo: 'w-1' },
        { name: 'api', prefers: 'w-1' },
      ]
      const life = [{ what: 'create', app: 'api', after: 'run 1 ends' }] as const
      const [, undo] = await play({
        apps,
        bad: { ...bad, app: 'policy' },
        life,
        runs: [{}, { spec: { undo: true, drain: { startFirst } } }],
      })

      expect(undo).toMatchObject({ type: 'done', ready: { policy: 1, wiki: 1, api: 1 } })
    },
  )

  it('a budget that needs no pod, if the fault shows after the end', async () => {
    const life = [{ what: 'change turns bad', after: 'run 1 ends', at: 60 }] as const
    const ends = await play({ apps: [{ ...db, pinnedTo: 'w-2', budget: true }, other], bad, life, runs: UNDO })

    expect(ends).toMatchObject([{ type: 'done' }, { type: 'done', ready: { db: 1 } }])
    expect(ends[1]?.said).not.toContain('the undo left')
  })
})

it('gives programs the safest remedy first, and people the rescue', async () => {
  const [end] = await play({ apps: [{ ...db, pinnedTo: 'w-2' }, other], bad })

  expect(end?.result?.remedies?.map(({ kind }) => kind)).toEqual(['repair', 'undo', 'relax', 'accept'])
  expect(end?.said.match(/^(Next:|Or) go back/gm)).toEqual(['Next: go back'])
})
