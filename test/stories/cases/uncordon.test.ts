// `noderoll uncordon`. The judge checks each end against the world, so a case only adds what the judge cannot know.

import { describe, expect, it } from 'vitest'
import { playDrains } from '../drain/case.ts'
import {
  checkedLoopOver,
  type DrainEnd,
  type DrainStep,
  type DrainStory,
  loopOver,
  MOVE,
  newPool,
} from '../drain/story.ts'
import { DNS } from '../draw-test-pod.ts'
import { upTo } from '../in-threads.ts'
import type { App, BadChange, LifeEvent, Moment } from '../story.ts'
import type { Patch } from '../world/maintenance.ts'

type Cluster = Partial<Omit<DrainStory, 'steps'>>

const NODES = ['w-1', 'w-2', 'w-3']
const AGENT: App = { name: 'agent', kind: 'DaemonSet' }
const DB: App = { name: 'db', kind: 'StatefulSet', volume: 'ReadWriteOnce', pinnedTo: 'w-1' }
const STORE: App = { name: 'store', kind: 'StatefulSet', on: NODES, onlyOn: NODES, apart: true }
const CRASHING_DB = { apps: [DB], bad: { app: 'db', symptom: 'crash' } } as const
const NOT_COMPARED = /could not compare/

const drain = (...names: string[]): DrainStep => ({ do: 'drain', asked: { names }, pause: 5 })
const patch = (node: string, how: Patch = {}): DrainStep => ({ do: 'patch', node, ...how, pause: 1 })
const uncordon = (...names: string[]) => ({ do: 'uncordon', asked: { names }, pause: 1 }) as const
const kubectl = (...words: string[]): DrainStep => ({ do: 'kubectl', words, pause: 10 })
const maintain = (how?: Patch): DrainStep[] => [drain('w-1'), patch('w-1', how), uncordon('w-1')]
const REPAIR = { do: 'repair', pause: 5 } as const
const saying = (words: RegExp | string) => expect.stringMatching(words)

/** Returns the ends of the uncordons. An app replaces the usual one with its name. */
async function uncordons({ apps = [], ...cluster }: Cluster, steps: readonly DrainStep[]): Promise<DrainEnd[]> {
  const usual = [AGENT, { ...DNS, on: ['w-2', 'w-3'] }].filter(({ name }) => !apps.some((app) => app.name === name))
  const ends = await playDrains({ network: {}, hasNoControl: true, ...cluster, apps: [...apps, ...usual], steps })
  const jobs = steps.filter((step) => ['drain', 'uncordon', 'look'].includes(step.do))
  const isDrain = (_: DrainEnd, at: number): boolean => jobs[at]?.do === 'drain'
  expect(ends.filter(isDrain).flatMap(({ type, said }) => (type === 'done' ? [] : said))).toEqual([])
  return ends.filter((end, at) => !isDrain(end, at))
}

describe('the wait for the node', () => {
  it('takes seconds for a good node that has rebooted', async () => {
    const [end] = await uncordons({ isExact: true }, [drain('w-1'), patch('w-1'), { ...uncordon('w-1'), pause: 90 }])

    expect(end).toMatchObject({ type: 'done', said: '', uncordon: { nodes: [{ hasRebooted: true }] } })
    expect(end?.seconds).toBeLessThanOrEqual(10)
  })

  it.each<[string, Patch, Cluster]>([
    ['begins a minute late, and takes five minutes', { reboots: [60] }, { machineSeconds: 300 }],
    ['comes twice, the second time during the watch', { reboots: [0, 40] }, {}],
  ])('outlasts a reboot that %s', async (_, how, cluster) => {
    const [good] = await uncordons({ ...cluster, apps: [DB] }, maintain(how))
    const [bad] = await uncordons({ ...cluster, ...CRASHING_DB }, maintain(how))

    expect(good).toMatchObject({ type: 'done', places: { db: ['w-1'] }, uncordon: { nodes: [{ hasRebooted: true }] } })
    expect(bad).toMatchObject({ type: 'WorkloadsUnhealthy', said: saying('default/db') })
  })

  it.each([60, 85])('outlasts a reboot after %i s, although the empty Node looks Ready', async (late) => {
    const steps = [
      drain('w-1'),
      patch('w-1', { reboots: [late] }),
      { ...uncordon('w-1'), spec: { verify: { testPod: false } } },
    ]

    expect(await uncordons({}, steps)).toMatchObject([{ type: 'done', uncordon: { nodes: [{ hasRebooted: true }] } }])
  })

  it('outlasts the late reboot of a repair', async () => {
    const steps = [...maintain(), REPAIR, patch('w-1', { reboots: [60] }), uncordon('w-1')]

    const ends = await uncordons({ bad: { symptom: 'no network' } }, steps)

    expect(ends).toMatchObject([{ type: 'VerifyFailed' }, { type: 'done' }])
  })

  it('ends without a reboot, and earlier if the user expects none', async () => {
    const [waited] = await uncordons({}, maintain({ reboots: [] }))
    const [told] = await uncordons({}, [drain('w-1'), { ...uncordon('w-1'), spec: { rebootWait: 0 } }])

    expect(waited).toMatchObject({ type: 'done', uncordon: { nodes: [{ hasRebooted: false }] } })
    expect(waited?.seconds).toSatisfy((seconds: number) => seconds >= 90 && seconds < 120)
    expect(told?.seconds).toBeLessThan(30)
  })

  it('stops if the machine never returns', async () => {
    const [end] = await uncordons({ machineSeconds: 7_200 }, maintain())

    expect(end).toMatchObject({ type: 'VerifyFailed', said: saying('stopped reporting') })
  })

  it('follows a replaced Node, and cordons a bad one', async () => {
    const [good] = await uncordons({ apps: [DB] }, maintain({ deletesNode: true }))
    const [bad] = await uncordons(CRASHING_DB, [
      drain('w-1'),
      patch('w-1', { deletesNode: true }),
      { ...uncordon('w-1'), pause: 120 },
    ])

    expect(good).toMatchObject({ type: 'done', said: saying(NOT_COMPARED), places: { db: ['w-1'] } })
    expect(bad).toMatchObject({ type: 'WorkloadsUnhealthy', cordoned: ['w-1'] })
  })

  it('still compares a Node that is replaced during the wait', async () => {
    const steps = maintain({ deletesNode: true, reboots: [30] })

    expect(await uncordons({ gpus: 1 }, steps)).toMatchObject([{ type: 'done', said: '' }])
    expect(await uncordons({ gpus: 1, bad: { symptom: 'no gpu' } }, steps)).toMatchObject([{ type: 'VerifyFailed' }])
  })

  it('awaits a Node that its selector has drained, and that is missing now', async () => {
    const asked = { selector: 'pool=rack' }
    const steps = [
      { do: 'drain', asked },
      patch('n-2', { deletesNode: true }),
      { do: 'uncordon', asked, spec: { rebootWait: 0 }, pause: 1 },
    ] as const

    const [end] = await uncordons({ added: newPool(2, { pool: 'rack' }) }, steps)

    expect(end?.uncordon?.nodes.map(({ name, state }) => `${name} ${state}`)).toEqual([
      'n-1 inService',
      'n-2 inService',
    ])
  })

  it('stops if a pod that has waited cannot return', async () => {
    const app: App = { name: 'app', kind: 'StatefulSet', replicas: 2, pinnedTo: 'w-1' }
    const filler: App = { name: 'filler', pinnedTo: 'w-1', tolerates: 'node.kubernetes.io/unschedulable' }
    const life: LifeEvent[] = [{ what: 'create', app: 'filler', after: 'w-1 is empty', at: 45 }]
    const steps = [
      { do: 'drain', asked: { names: ['w-1'], acceptPending: true } } as const,
      patch('w-1'),
      uncordon('w-1'),
    ]

    expect(await uncordons({ apps: [app, filler], life, room: 3 }, steps)).toMatchObject([{ type: 'done' }])
    expect(await uncordons({ apps: [app, filler], life, room: 2 }, steps)).toMatchObject([
      { type: 'WorkloadsUnhealthy', said: saying(/default\/app-\d has no node/) },
    ])
  })

  it('takes a cordon that no drain has set as no excuse for such a pod', async () => {
    const app: App = { name: 'app', kind: 'StatefulSet', on: ['w-1', 'w-1'], onlyOn: ['w-1', 'w-2'] }
    const filler: App = { name: 'filler', pinnedTo: 'w-1', tolerates: 'node.kubernetes.io/unschedulable' }
    const life: LifeEvent[] = [{ what: 'create', app: 'filler', after: 'w-1 is empty', at: 45 }]
    const first = { do: 'drain', asked: { names: ['w-1'], acceptPending: true }, pause: 5 } as const
    const steps = [kubectl('cordon', 'w-2'), first, patch('w-1'), uncordon('w-1')]

    expect(await uncordons({ apps: [app, filler], life, room: 2 }, steps)).toMatchObject([
      { type: 'WorkloadsUnhealthy', said: saying(/default\/app-\d has no node/) },
    ])
  })

  it('names a taint that it cannot compare', async () => {
    const steps = [kubectl('cordon', 'n-1'), uncordon('n-1')]

    const [end] = await uncordons({ added: newPool(1, { taint: 'maintenance' }) }, steps)

    expect(end).toMatchObject({ type: 'done', said: saying('taint maintenance:NoSchedule') })
  })

  it('expects no reboot in the old pool of a move, and keeps the note of its files', async () => {
    const minio: App = { name: 'minio', kind: 'DaemonSet', folders: [{ at: '/data', onNode: '/var/lib/minio' }] }

    const [end] = await uncordons({ apps: [minio], added: newPool(3) }, [
      { do: 'drain', asked: { ...MOVE, soak: '1m' } },
      { do: 'uncordon', asked: { selector: 'pool=old' } },
    ])

    expect(end).toMatchObject({ type: 'done', cordoned: [], protected: [], marked: NODES })
    expect(end?.seconds).toBeLessThan(30)
  })
})

describe('the mark of the drain', () => {
  const LATE = patch('w-1', { reboots: [60] })
  const BY_HAND = [kubectl('uncordon', 'w-1'), kubectl('cordon', 'w-1')]
  const BAD_AGENT = { bad: { app: 'agent', symptom: 'crash' } } as const

  it('is missing after kubectl cordon, so all DaemonSets must work', async () => {
    const steps = [kubectl('cordon', 'w-1'), LATE, uncordon('w-1')]

    expect(await uncordons({}, steps)).toMatchObject([{ type: 'done', said: saying(NOT_COMPARED) }])
    expect(await uncordons(BAD_AGENT, steps)).toMatchObject([{ type: 'VerifyFailed', said: saying('default/agent') }])
  })

  it('counts no earlier reboot after kubectl uncordon and kubectl cordon', async () => {
    const steps = [
      drain('w-1'),
      { do: 'maintain', node: 'w-1' },
      kubectl('cordon', 'w-1'),
      LATE,
      uncordon('w-1'),
    ] as const

    expect(await uncordons({}, steps)).toMatchObject([{ type: 'done', said: saying(NOT_COMPARED) }])
  })

  it('is stale after these also if an uncordon has failed', async () => {
    const steps = [...maintain(), REPAIR, patch('w-1'), { do: 'look' }, ...BY_HAND, LATE, uncordon('w-1')] as const

    const [failed, , repeated] = await uncordons(CRASHING_DB, steps)

    expect([failed?.type, repeated]).toMatchObject(['WorkloadsUnhealthy', { type: 'done', said: saying(NOT_COMPARED) }])
  })

  it('outlasts a second drain of the cordoned node', async () => {
    const steps = [drain('w-1'), patch('w-1'), { ...drain('w-1'), pause: 90 }, LATE, uncordon('w-1')]

    expect(await uncordons({ gpus: 1 }, steps)).toMatchObject([{ type: 'done', said: '' }])
    expect(await uncordons({ gpus: 1, bad: { symptom: 'no gpu' } }, steps)).toMatchObject([{ type: 'VerifyFailed' }])
  })

  it.each<[string, Cluster, DrainStep[]]>([
    ['nvidia.com/gpu', { gpus: 2, bad: { symptom: 'no gpu' } }, []],
    ['pool', { apps: [{ name: 'web', pool: 'old', on: ['w-1'] }] }, [kubectl('label', 'node', 'w-1', 'pool-')]],
  ])('shows the loss of %s, which the user can accept by name', async (name, cluster, more) => {
    const steps = [
      drain('w-1'),
      ...more,
      patch('w-1'),
      uncordon('w-1'),
      { ...uncordon('w-1'), follows: 'relax' } as const,
    ]

    const [stop, accepted] = await uncordons(cluster, steps)

    expect(stop).toMatchObject({ type: 'VerifyFailed', said: saying(name) })
    expect(stop?.remedies.flatMap(({ spec }) => spec ?? [])).toEqual([{ verify: { mayLose: [name] } }])
    expect(accepted?.type).toBe('done')
  })

  it('keeps the node from scale-down until it has passed', async () => {
    const apps = [{ ...DB, volume: undefined, folders: [{ at: '/data', onNode: '/srv/mysql' }] }]

    const ends = await uncordons({ ...CRASHING_DB, apps }, [...maintain(), REPAIR, uncordon('w-1')])

    expect(ends).toMatchObject([{ protected: ['w-1'] }, { type: 'done', protected: [] }])
  })
})

describe('a loop', () => {
  const PATCHES: [string, BadChange, string][] = [
    ['the network', { symptom: 'no network' }, 'test pod'],
    ['a DaemonSet', { app: 'agent', symptom: 'crash' }, 'default/agent'],
    ['a DaemonSet 2 s after each start', { app: 'agent', symptom: 2 }, 'default/agent'],
    ['a data disk', { symptom: 'no disks' }, 'default/db'],
    ['a member of a store', { app: 'store', symptom: 'crash' }, 'default/store'],
  ]
  const loop = (apps: readonly App[], bad?: BadChange) =>
    playDrains({ apps: [...apps, AGENT, DNS], network: {}, bad, steps: checkedLoopOver(NODES) })

  it.each([[[]], [[STORE, DB]]])('takes a good patch through all nodes', async (apps) => {
    const ends = await loop(apps)

    expect(ends.map(({ type }) => type)).toEqual(Array(6).fill('done'))
    expect(ends.at(-1)).toMatchObject({ cordoned: [], marked: [] })
  })

  describe.each([
    ['first', 'w-1', 2],
    ['last', 'w-3', 6],
  ])('ends at its %s node', (_, on, commands) => {
    it.each(PATCHES)('if the patch breaks %s there, while a pod waits for the node', async (_, bad, words) => {
      const ends = await loop([STORE, { ...DB, pinnedTo: on }], { ...bad, on })

      expect(ends).toHaveLength(commands)
      expect(ends.at(-1)).toMatchObject({ verdict: 'stop at a bad node', cordoned: [on], said: saying(words) })
    })
  })

  it.each(PATCHES.slice(0, 3))('ends before the node takes a pod, if the patch breaks %s', async (_, bad, words) => {
    const [, stop] = await loop([], bad)

    expect(stop).toMatchObject({ verdict: 'stop at a bad node', wereCordoned: [], said: saying(words) })
  })
})

describe('several nodes', () => {
  const both = (...names: string[]) => [drain(...names), ...names.map((name) => patch(name)), uncordon(...names)]
  const statesIn = (end: DrainEnd | undefined) => end?.uncordon?.nodes.map(({ state }) => state)

  it.each<BadChange>([{ symptom: 'no network' }, { app: 'agent', symptom: 'crash' }])(
    'do not excuse each other: %j',
    async (bad) => {
      const apart = [...both('w-1', 'w-4').slice(0, -1), { ...uncordon('w-1'), pause: 90 }, uncordon('w-4')]

      const [together] = await uncordons({ nodes: 4, bad }, both('w-1', 'w-4'))

      expect(statesIn(together)).toEqual(['failed', 'failed'])
      expect((await uncordons({ nodes: 4, bad }, apart)).map(statesIn)).toEqual([['failed'], ['failed']])
    },
  )

  it('are not excused by broken nodes that kubectl has uncordoned', async () => {
    const steps = [...loopOver(['w-2', 'w-3']), ...maintain()]

    const ends = await uncordons(
      { nodes: 5, apps: [{ ...DNS, on: ['w-4', 'w-5'] }], bad: { symptom: 'no network' } },
      steps,
    )

    expect(ends.map(statesIn)).toEqual([['failed']])
  })

  it('return without the one that is bad', async () => {
    const [end] = await uncordons({ nodes: 4, bad: { symptom: 'no network', on: 'w-4' } }, both('w-1', 'w-4'))

    expect([statesIn(end), end?.cordoned]).toEqual([['inService', 'failed'], ['w-4']])
  })

  it('return with a command each, at once', async () => {
    const names = ['w-1', 'w-4', 'w-5', 'w-6', 'w-7']
    const each = names.map((name) => ({ ...uncordon(name), pause: 0, isInBackground: true }) as const)

    const ends = await uncordons({ nodes: 7, apps: [DB] }, [...both(...names).slice(0, -1), ...each])

    expect(ends.flatMap(statesIn)).toEqual(names.map(() => 'inService'))
  })

  it('watch a pod that has left one of them, and returns to another', async () => {
    const apps = [{ ...DB, pinnedTo: undefined, on: ['w-1'], onlyOn: ['w-1', 'w-4'] }]
    const steps = [
      { do: 'drain', asked: { names: ['w-1', 'w-4'], acceptPending: true } },
      patch('w-4'),
      uncordon('w-4'),
    ] as const

    expect(await uncordons({ nodes: 4, apps }, steps)).toMatchObject([{ type: 'done', places: { db: ['w-4'] } }])
    expect(await uncordons({ nodes: 4, ...CRASHING_DB, apps }, steps)).toMatchObject([{ type: 'WorkloadsUnhealthy' }])
  })

  it('return although no node is in service', async () => {
    const steps = [kubectl('cordon', ...NODES), ...NODES.map((name) => patch(name)), uncordon(...NODES)]

    const [[good], [bad]] = [await uncordons({}, steps), await uncordons({ bad: { symptom: 'no network' } }, steps)]

    expect([good?.type, statesIn(bad)]).toEqual(['done', ['failed', 'failed', 'failed']])
  })

  it('test the network in a cluster of two nodes with one DNS pod', async () => {
    const cluster = { nodes: 2, apps: [{ ...DNS, replicas: 1 }] }

    expect(await uncordons(cluster, maintain())).toMatchObject([{ type: 'done' }])
    expect(await uncordons({ ...cluster, bad: { symptom: 'no network' } }, maintain())).toMatchObject([
      { type: 'VerifyFailed' },
    ])
  })
})

describe('the watch of the pods', () => {
  const SHOP: App = { name: 'shop', pinnedTo: 'w-1', uses: { app: 'db', symptom: 'crash' } }

  it.each<[string, Cluster, number?]>([
    ['a pod that crashes', CRASHING_DB],
    ['a pod that crashes after 20 s', { apps: [DB], bad: { app: 'db', symptom: 20 } }],
    ['a pod that never gets Ready', { apps: [DB], bad: { app: 'db', symptom: 'unready' } }, 700],
    [
      'a pod that is replaced, and crashes again',
      { ...CRASHING_DB, life: [{ what: 'delete pods', on: 'w-1', after: 'w-1 returns', at: 20 }] },
    ],
    ['an image that cannot be pulled', { apps: [DB], bad: { app: 'db', symptom: 'no image' } }],
    ['a disk that does not attach', { apps: [DB], bad: { symptom: 'no disks' } }],
    ['a DaemonSet that crashes', { apps: [DB], bad: { app: 'agent', symptom: 'crash' } }],
  ])('stops at %s, and a repeat succeeds only after the repair', async (_, cluster, mostSeconds = 330) => {
    const again = { ...uncordon('w-1'), spec: { rebootWait: 0 } }

    const ends = await uncordons(cluster, [...maintain(), { ...again, pause: 600 }, REPAIR, again])

    expect(ends.map(({ verdict }) => verdict)).toEqual(['stop at a bad node', 'stop at a bad node', 'uncordoned'])
    expect(ends[0]?.seconds).toBeLessThan(mostSeconds)
    expect(ends.at(-1)?.places.db).toEqual(['w-1'])
  })

  it('lets a repeat wait for the next pull of an image', async () => {
    const life: LifeEvent[] = [
      { what: 'registry fails', after: 'w-1 stops', lasts: 400 },
      { what: 'create', app: 'web', after: 'w-1 stops', at: 280 },
    ]
    const again = { ...uncordon('w-1'), spec: { rebootWait: 0 }, pause: 60 }

    const ends = await uncordons({ apps: [DB, { name: 'web', pinnedTo: 'w-1' }], life }, [...maintain(), again])

    expect(ends).toMatchObject([{ type: 'WorkloadsUnhealthy' }, { type: 'done' }])
  })

  it('stops if a pod that needs the node finds no room there', async () => {
    const apps = [{ name: 'hog', on: ['w-1'], fillsNode: true } as const, DB]

    const [end] = await uncordons({ apps, life: [{ what: 'create', after: 'w-1 stops' }] }, maintain())

    expect(end).toMatchObject({ verdict: 'stop at a bad node', said: saying('Unschedulable') })
  })

  it('stops if the node loses a label meanwhile', async () => {
    const steps = [
      drain('w-1'),
      patch('w-1'),
      { ...uncordon('w-1'), isInBackground: true },
      { ...kubectl('label', 'node', 'w-1', 'pool-'), pause: 85 },
    ] as const

    const [end] = await uncordons({ apps: [DB, { name: 'web', pool: 'old', on: ['w-1'] }] }, steps)

    expect(end).toMatchObject({ verdict: 'stop at a bad node', wereCordoned: ['w-1'] })
  })

  it('has a way out by name for an app that a bad deploy has broken meanwhile', async () => {
    const life: LifeEvent[] = [{ what: 'outage', app: 'db', symptom: 'crash', after: 'w-1 stops' }]

    const ends = await uncordons({ apps: [DB], life }, [...maintain(), { ...uncordon('w-1'), follows: 'accept' }])

    expect(ends).toMatchObject([{ type: 'WorkloadsUnhealthy', said: saying('drainNodes.ignore') }, { type: 'done' }])
  })

  it('waits for a database that needs eight minutes, while its client crashes', async () => {
    const [end] = await uncordons({ apps: [{ ...DB, start: 480 }, SHOP] }, maintain())

    expect(end).toMatchObject({ type: 'done', places: { db: ['w-1'], shop: ['w-1'] } })
  })

  it('waits for a client that crashes until its database on another node is back', async () => {
    const life: LifeEvent[] = [{ what: 'outage', app: 'db', after: 'w-1 returns', lasts: 100 }]

    expect(await uncordons({ apps: [{ ...DB, pinnedTo: 'w-2' }, SHOP], life }, maintain())).toMatchObject([
      { type: 'done' },
    ])
  })

  it.each<[string, App, LifeEvent[]]>([
    ['an app in a crash loop', DB, [{ what: 'outage', symptom: 'crash', at: -1_500 }]],
    ['a pod that is Pending', { name: 'huge', replicas: 4, apart: true }, []],
    ['a pod that fits on no node', { name: 'lost', pool: 'gone' }, []],
    ['a broken DaemonSet', AGENT, [{ what: 'broken place', on: 'w-1', symptom: 'crash', at: -1_500 }]],
  ])('is not blocked by old damage: %s', async (_, app, life) => {
    const [end] = await uncordons({ apps: [app], life }, [
      { do: 'drain', asked: { names: ['w-1'], acceptPending: true } },
      ...maintain().slice(1),
    ])

    expect(end?.type).toBe('done')
    expect(end?.seconds).toBeLessThan(150)
  })

  it('does not wait for the Pending pod of a deploy that has been stuck since before the drain', async () => {
    const containers = [{ name: 'web', image: 'web', resources: { requests: { cpu: '1000' } } }]
    const deploy = kubectl('patch', 'deployment/web', JSON.stringify({ spec: { template: { spec: { containers } } } }))
    const steps = [
      deploy,
      { do: 'drain', asked: { names: ['w-1'], acceptPending: true }, pause: 900 },
      ...maintain().slice(1),
    ] as const

    expect(await uncordons({ apps: [{ name: 'web', on: ['w-1', 'w-2'] }] }, steps)).toMatchObject([{ type: 'done' }])
  })

  it('sees the crash loop of a DaemonSet that is Ready in between', async () => {
    const [end] = await uncordons({ bad: { app: 'agent', symptom: 40 } }, [
      drain('w-1'),
      patch('w-1'),
      { ...uncordon('w-1'), pause: 170 },
    ])

    expect(end).toMatchObject({ type: 'WorkloadsUnhealthy', wereCordoned: [] })
  })

  it('has a way out by name for a DaemonSet', async () => {
    const steps = [...maintain(), { ...uncordon('w-1'), follows: 'relax' }] as const

    const ends = await uncordons({ apps: [DB], bad: { app: 'agent', symptom: 'crash' } }, steps)

    expect(ends).toMatchObject([{ remedies: [{ kind: 'repair' }, { kind: 'relax' }] }, { type: 'done' }])
  })

  it('ends in time although new pods never stop arriving', async () => {
    const life = upTo(20).map((at): LifeEvent => ({ what: 'scale', after: 'w-1 returns', at: 12 * at }))
    const cluster = { apps: [{ name: 'web', prefers: 'w-1' }, DB], life }

    const [good] = await uncordons(cluster, maintain())
    const [bad] = await uncordons({ ...CRASHING_DB, ...cluster }, maintain())

    expect([good?.type, bad?.type]).toEqual(['done', 'WorkloadsUnhealthy'])
    expect(good?.seconds).toBeLessThan(150)
    expect(bad?.seconds).toBeLessThan(300)
  })

  it('opens the node for the pod of a webhook, and tests the network afterwards', async () => {
    const cluster = { apps: [{ name: 'policy', pinnedTo: 'w-1' }], network: { webhook: 'policy' } }

    expect(await uncordons(cluster, maintain())).toMatchObject([{ type: 'done', places: { policy: ['w-1'] } }])
    expect(await uncordons({ ...cluster, bad: { symptom: 'no network' } }, maintain())).toMatchObject([
      { type: 'VerifyFailed' },
    ])
  })

  it('is refused if no test pod can run, until the user does without it', async () => {
    const ends = await uncordons({ network: { image: 'refused' } }, [
      ...maintain(),
      { ...uncordon('w-1'), follows: 'relax' },
    ])

    expect(ends).toMatchObject([{ type: 'NotAllowed' }, { type: 'done', said: saying('not tested') }])
  })

  it('does not cordon a node that has been back in service since its last drain', async () => {
    const life: LifeEvent[] = [{ what: 'change turns bad', after: 'w-1 returns', at: 1_500 }]

    const ends = await uncordons({ ...CRASHING_DB, life }, [...maintain(), { ...uncordon('w-1'), pause: 1_500 }])

    expect(ends).toMatchObject([{ type: 'done' }, { type: 'WorkloadsUnhealthy', wereCordoned: [] }])
  })

  it('checks a node in service, and never cordons it', async () => {
    const steps = [patch('w-1'), { ...uncordon('w-1'), pause: 70 }]

    expect(await uncordons({ apps: [DB] }, steps)).toMatchObject([{ type: 'done', wereCordoned: [] }])
    expect(await uncordons(CRASHING_DB, steps)).toMatchObject([{ type: 'WorkloadsUnhealthy', wereCordoned: [] }])
  })
})

describe('beside other events', () => {
  const MOMENTS: [Moment, number][] = [
    ['findReturning begins', 1],
    ['awaitReturn begins', 5],
    ['verifyHealth begins', 1],
    ['tryNode begins', 0.055],
    ['w-1 returns', 10],
    ['endTrial begins', 0.055],
  ]

  it.each(MOMENTS)('ends in the same way if its worker is lost after "%s"', async (after, at) => {
    const life: LifeEvent[] = [{ what: 'worker dies', after, at }]

    expect(await uncordons({ apps: [DB], life }, maintain())).toMatchObject([{ type: 'done', said: '' }])
    expect(await uncordons({ ...CRASHING_DB, life }, maintain())).toMatchObject([{ type: 'WorkloadsUnhealthy' }])
  })

  it.each(MOMENTS.slice(0, -1))(
    'leaves the node cordoned at a cancel after "%s", and can be repeated',
    async (after, at) => {
      const ends = await uncordons({ apps: [DB], life: [{ what: 'cancel', after, at }] }, [
        ...maintain(),
        uncordon('w-1'),
      ])

      expect(ends).toMatchObject([
        { type: 'Incomplete', cordoned: ['w-1'] },
        { type: 'done', said: '' },
      ])
    },
  )

  it('finishes a node that has passed just before a cancel', async () => {
    const life: LifeEvent[] = [{ what: 'cancel', after: 'endTrial begins', at: 0.01 }]

    expect(await uncordons({ life }, maintain())).toMatchObject([{ type: 'done' }])
  })

  it('refuses a node whose resize has failed', async () => {
    const steps = [{ do: 'resize', spec: { verify: { timeout: '2m' } } }, uncordon('w-1')] as const

    const ends = await playDrains({ apps: [AGENT], bad: { app: 'agent', symptom: 'crash' }, steps })

    expect(ends).toMatchObject([{ type: 'VerifyFailed' }, { type: 'ClusterBusy', cordoned: ['w-1'] }])
  })

  it('frees a drain that holds the lock, and waits for the pod of this node', async () => {
    const second = {
      do: 'drain',
      asked: { names: ['w-2'], acceptPending: true },
      pause: 5,
      isInBackground: true,
    } as const
    const steps = [drain('w-1'), patch('w-1'), second, { ...uncordon('w-1'), pause: 30 }]

    const [end] = await uncordons({ apps: [{ ...STORE, budget: true }] }, steps)

    expect(end).toMatchObject({ type: 'done', fewest: { store: 2 } })
  })

  it('refuses a node that a drain is still emptying', async () => {
    const steps = [
      { ...drain('w-1'), isInBackground: true },
      { ...uncordon('w-1'), pause: 20 },
    ] as const

    const [end] = await uncordons({ apps: [{ name: 'web', on: ['w-1'], start: 90 }] }, steps)

    expect(end).toMatchObject({ type: 'ClusterBusy', cordoned: ['w-1'] })
  })
})
