// Each way to end a pod meets each thing that it can lose, and a twin that only looks alike. A new thing is one row.

import { describe, expect, it } from 'vitest'
import { playDrains } from '../drain/case.ts'
import { type DrainEnd, type DrainStep, type DrainStory, MOVE, newPool } from '../drain/story.ts'
import type { App, LifeEvent, LonePod } from '../story.ts'

/** Each has the name `app`, and begins on the node that its way chooses. */
interface Thing extends Pick<DrainStory, 'mayNotPatchPods'> {
  readonly app?: Omit<App, 'name'>
  readonly pod?: Omit<LonePod, 'name' | 'on'>
}
type Ends = [DrainEnd, ...DrainEnd[]]
/** `fields` are those of the spec. `then` has the steps after the first. */
type Way = (thing: Thing, fields?: Fields, ...then: Partial<DrainStep>[]) => Promise<Ends>
type Fields = { readonly drain?: object; readonly acceptDataLoss?: object; readonly nodes?: readonly string[] }

const NO_TEST_POD = { verify: { testPod: false } }
const W1 = { do: 'drain', asked: { names: ['w-1'] } } as const
const A_MOVE = { do: 'drain', asked: { ...MOVE, soak: '1m' } } as const
const FOLLOWS = { follows: 'accept' } as const
const FORCE = { onBlocked: 'force', force: { drainOlderThan: '1m', lastForcedOlderThan: '1s', podOlderThan: '1s' } }
/** A run ends so long after the start of its story. A pod that leaves earlier has not been awaited. */
const RUN_SECONDS = 480
const NOTICE_SECONDS = 900
const DRAIN_TIMEOUT_SECONDS = 900
const accepts = (...workloads: string[]): Fields => ({ acceptDataLoss: { workloads } })

function clusterWith({ app, pod, ...rights }: Thing, node = 'w-1', ...others: App[]) {
  const own = app ? [{ name: 'app', ...(app.kind !== 'DaemonSet' && { on: [node] }), ...app }] : []
  const lonePods = pod && [{ name: 'app', on: [node], ...pod }]
  const apps = [...own, ...others, { name: 'web', kind: 'StatefulSet', on: ['w-1'] } as const]
  return { ...rights, apps, lonePods, nodes: 2, hasNoControl: true } as const
}

function job(step: DrainStep, more: Partial<DrainStory> = {}): Way {
  return (thing, fields, ...then) => {
    const first = { ...step, spec: { ...NO_TEST_POD, ...fields } }
    const steps = [first, ...then.map((one) => ({ ...first, ...one }))] as DrainStep[]
    return playDrains({ ...clusterWith(thing), ...more, steps })
  }
}

/** A PDB needs the pod. */
const force: Way = ({ app, pod, ...rights }, fields, ...then) => {
  const held = {
    app: app && { ...app, minAvailable: 1 },
    pod: pod && { ...pod, budget: true },
  }
  const thing = { ...rights, ...held } as Thing
  const cluster = clusterWith(thing, 'w-1', { name: 'held', kind: 'StatefulSet', on: ['w-1'], minAvailable: 1 })
  return job({ do: 'resize' }, cluster)(thing, { ...fields, nodes: ['w-1'], drain: FORCE }, ...then)
}

/** The thing already runs on a new or changed node, and fails there once the job has begun. */
function wayBack(step: DrainStep, node: string, created: Partial<LifeEvent>, more: Partial<DrainStory>): Way {
  return (thing, fields) => {
    const after = step.do === 'resize' ? 'w-3 is cordoned' : 'w-1 is cordoned'
    const { app, pod } = thing
    const crashing = pod && !pod.owner && pod.lasts === undefined ? ({ ...pod, crashesAfter: after } as const) : pod
    const failing: App = { name: 'failing', kind: 'StatefulSet', on: ['w-2'], prefers: node }
    const life = [
      ...(app ? [{ what: 'create', ...created } as const] : []),
      { what: 'change turns bad', after } as const,
    ]
    const cluster = clusterWith({ ...thing, pod: crashing } as Thing, node, ...(app ? [] : [failing]))
    // A pod that crashes is rarely running, and so could hide a second one.
    const bad = { app: app ? 'app' : 'failing', symptom: app?.isRecreated ? 'unready' : 'crash' } as const
    return job(step, { ...cluster, ...more, life, bad })(thing, fields)
  }
}

/** Each drain that is done gets its reboot and its uncordon. Its end then shows what the world has lost after these. */
const loop: Way = async (thing, fields, ...then) => {
  const steps = [{}, ...then].flatMap((one) => [
    { ...W1, spec: { ...NO_TEST_POD, ...fields }, ...one },
    { do: 'patch', node: 'w-1', pause: 1, onlyAfterDone: true },
    { ...W1, do: 'uncordon', spec: NO_TEST_POD, pause: 1, onlyAfterDone: true },
  ])
  const ends = await playDrains({ ...clusterWith(thing), steps: steps as DrainStep[] })
  return ends.flatMap((end, at) => {
    if (end.type !== 'done') return end
    if (end.uncordon) return []
    const { uncordon, erased, tries, mostAtOnce } = ends[at + 1] as DrainEnd
    expect(uncordon?.isDone).toBe(true)
    return { ...end, erased, tries, mostAtOnce }
  }) as Ends
}

const WAYS = {
  'a drain': job(W1),
  'a loop': loop,
  'a move': job(A_MOVE, { added: newPool(1) }),
  'a resize': job({ do: 'resize' }),
  'a replacement': job({ do: 'resize' }, { isGroup: true }),
  'a forced resize': force,
  'the way back of a move': wayBack(
    { do: 'drain', asked: MOVE },
    'n-1',
    { at: -300 },
    { added: newPool(1), addedBefore: 600 },
  ),
  'the way back of a resize': wayBack({ do: 'resize' }, 'w-1', { after: 'w-1 returns', at: 5 }, { nodes: 5 }),
  'a Reboot': job({ do: 'notice', node: 'w-1', type: 'Reboot' }),
  'a Terminate': job({ do: 'notice', node: 'w-1', type: 'Terminate' }),
  'a scale-down': (thing, fields) =>
    job(W1, { autoscaler: { deletesAfter: 600 } })(thing, fields, { do: 'look', pause: 900 }),
} satisfies Record<string, Way>

interface Row {
  readonly thing: Thing
  /** The folder that it can lose. */
  readonly folder?: string
  readonly twins: Record<string, Thing>
}
type Check = (way: Way, thing: Thing, folder: string | undefined) => Promise<void>
/** The checks of a thing and of its twins, or why they make no sense. */
type Cell = readonly [ofThing: Check, ofTwin: Check | string] | string
type Cells = Record<keyof typeof WAYS, Cell>

const fatesIn = ({ tries }: DrainEnd): string[] => tries.app?.map(({ fate }) => fate) ?? []
const naming = () => expect.arrayContaining([expect.stringContaining('default/app')])
const lossesIn = ({ result, notice }: DrainEnd): string =>
  JSON.stringify([result?.lostData, result?.applications?.lost, notice?.lost].filter(Boolean))

/** Without a folder, the pod itself is the thing to lose. */
function isLost(end: DrainEnd, folder: string | undefined): boolean {
  return folder ? end.erased.includes(`app:${folder}`) : fatesIn(end).some((fate) => fate !== 'runs')
}

function expectSuccess(end: DrainEnd | undefined): asserts end is DrainEnd {
  expect([end?.type, end?.doubts ?? []]).toEqual(['done', []])
  expect(end?.result?.allClear).toBe(end?.result?.drain?.to === undefined ? undefined : true)
}

const isRefused: Check = async (way, thing, folder) => {
  const [end] = await way(thing)

  expect(end).toMatchObject({ type: 'SettingsRefused', wereCordoned: [], said: expect.stringContaining('default/app') })
  expect(isLost(end, folder)).toBe(false)
}

const costsOneStep: Check = async (way, thing, folder) => {
  const [refused, accepted] = await way(thing, {}, FOLLOWS)

  expect(refused).toMatchObject({ type: 'SettingsRefused', wereCordoned: [] })
  expect(isLost(refused, folder)).toBe(false)
  const advice = refused.remedies.find(({ kind, spec }) => kind === 'accept' && spec)
  expect(advice?.spec).toEqual(accepts(folder ? `default/app:${folder}` : 'default/app'))
  expectSuccess(accepted)
  expect(isLost(accepted, folder)).toBe(true)
  expect(folder ? accepted.result?.lostData?.names : accepted.result?.applications?.lost?.pods).toEqual(naming())
}

/** A move deletes no node, so it need not refuse. */
const deniesTheAllClear: Check = async (way, thing, folder) => {
  const [[doubted], [accepted]] = [await way(thing), await way(thing, accepts(`default/app:${folder}`))]

  expect(doubted).toMatchObject({ doubts: ['dataOnOldNodes'], protected: ['w-1', 'w-2'], erased: [] })
  expect(doubted.result?.allClear).toBeUndefined()
  expectSuccess(accepted)
  expect(accepted.result?.drain?.ignored).toEqual(naming())
}

const isKept: Check = async (way, thing, folder) => {
  const [end] = await way(thing)

  expectSuccess(end)
  expect(isLost(end, folder)).toBe(false)
  expect(lossesIn(end)).toBe('[]')
}

const staysAndFails: Check = async (way, thing, folder) => {
  const [end] = await way(thing)

  expect(end.type).toMatch(/WorkloadsUnhealthy|SoakFailed/)
  expect(isLost(end, folder)).toBe(false)
  expect(end.said).toMatch(/lose (the|its|their) data/)
}

const staysBesideWayBack: Check = async (way, thing) => {
  const [end] = await way(thing)

  expect(end).toMatchObject({ places: { failing: [expect.stringMatching(/^w-/)] } })
  expect(fatesIn(end)).toEqual([expect.stringMatching(/runs|finished/)])
}

const staysNamed: Check = async (way, thing, folder) => {
  const [end] = await way(thing)

  expect(end).toMatchObject({ type: 'done', notice: { node: 'inService' }, places: { web: ['w-2'] } })
  expect(isLost(end, folder)).toBe(false)
  expect([end.notice?.staying, lossesIn(end)]).toEqual([naming(), '[]'])
}

const staysAndWarns: Check = async (way, thing) => {
  const [end] = await way(thing)

  expect(end).toMatchObject({
    notice: { node: 'inService' },
    places: { web: ['w-2'] },
    tries: { app: [{ fate: 'runs' }] },
  })
  expect(JSON.stringify([end.said, end.notice?.staying])).toContain('default/app')
}

const isLostAndNamed: Check = async (way, thing, folder) => {
  const [end] = await way(thing)

  expect(end).toMatchObject({ type: 'done', notice: { drain: 'drained' }, deleted: ['w-1'] })
  expect(isLost(end, folder)).toBe(true)
  expect(fatesIn(end)).not.toContain('killed')
  expect(lossesIn(end)).toContain('default/app')
}

const keepsItsNode: Check = async (way, thing) => {
  expect(await way(thing)).toMatchObject([{ type: 'done' }, { deleted: [], erased: [], protected: ['w-1'] }])
}

const finishes: Check = async (way, thing) => {
  const [end] = await way(thing)

  expect(fatesIn(end)).toEqual(['finished'])
  expectSuccess(end)
  expect([lossesIn(end), end.notice?.staying]).toEqual(['[]', undefined])
}

const neverRunsTwice: Check = async (way, thing) => {
  const [end] = await way(thing)

  expect(end.mostAtOnce).toEqual({ app: 1 })
  // Wherever the pod does not simply move, the user must hear of it.
  expect(JSON.stringify([end.said, end.notice])).toContain('default/app')
}

/** Its machine ends anyway, and only an eviction lets it shut down. */
const isNamedAsTwoWriters: Check = async (way, thing) => {
  const [end] = await way(thing)

  expect(end.notice?.warnings).toEqual([expect.stringContaining('two pods of Deployment default/app')])
}

const isRefusedAlone: Check = async (way, thing) => {
  const [end] = await way(thing)

  expect(end).toMatchObject({ wereCordoned: [], mostAtOnce: { app: 1 }, places: { app: { length: 1 } } })
  // Each drain needs this permission, whatever its pods are.
  expect(`${end.type}: ${end.said}`).toMatch(/^SettingsRefused: .*default\/app|^NotAllowed: .*patch pods/s)
}

const passes: Check = async (way, thing) => {
  const [end] = await way(thing)

  expectSuccess(end)
  expect([lossesIn(end), end.notice?.staying]).toEqual(['[]', undefined])
  expect(end.tries.app?.[0]?.fate).toBe(thing.pod && (thing.pod.owner ? 'evicted' : 'finished'))
  expect(end.mostAtOnce).toMatchObject(thing.app?.isRecreated ? { app: 1 } : {})
  const left = thing.app?.kind === 'DaemonSet' ? 0 : (end.tries.app?.[0]?.at ?? end.firstEnds.app)
  expect(left).toBeLessThan(RUN_SECONDS / 2)
}

/** It fails on each changed node, so a Ready pod has moved back. */
const movesBack: Check = async (way, thing) => {
  const [end] = await way(thing)

  expect(end).toMatchObject({
    type: expect.stringMatching(/WorkloadsUnhealthy|SoakFailed/),
    places: { app: { length: 1 } },
  })
  expect(end.firstEnds.app).toBeGreaterThan(0)
  expect(lossesIn(end)).toBe('[]')
  expect(end.mostAtOnce).toMatchObject(thing.app?.isRecreated ? { app: 1 } : {})
}

const losesItsNode: Check = async (way, thing) => {
  expect(await way(thing)).toMatchObject([{ type: 'done', protected: [] }, { deleted: ['w-1'] }])
}

const inEachJob = (cell: Cell) =>
  ({
    'a drain': cell,
    'a loop': cell,
    'a move': cell,
    'a resize': cell,
    'a replacement': cell,
    'a forced resize': cell,
  }) as const
const onEachWayBack = (cell: Cell) => ({ 'the way back of a move': cell, 'the way back of a resize': cell }) as const
const NOT_ON_THE_NODE = 'a drained node has nothing of this pod'
const HAS_NO_NODE = 'each pinned pod would lose its only node'

const OF_DATA: Cells = {
  ...inEachJob([costsOneStep, passes]),
  ...onEachWayBack([staysAndFails, movesBack]),
  'a Reboot': [staysNamed, passes],
  'a Terminate': [isLostAndNamed, passes],
  'a scale-down': 'the drain before it is refused, unless the user has given up the data',
}
const OF_A_NODE: Cells = {
  ...inEachJob([isKept, passes]),
  ...onEachWayBack('no other node can take this pod'),
  'a Reboot': [isKept, passes],
  'a Terminate': [isLostAndNamed, passes],
  'a scale-down': [keepsItsNode, losesItsNode],
}
const OF_A_RUN: Cells = {
  ...inEachJob([finishes, passes]),
  'the way back of a move': [staysBesideWayBack, 'a pod that works has no reason to move back'],
  'the way back of a resize': 'the run ends before its node changes',
  'a Reboot': [finishes, passes],
  'a Terminate': [finishes, passes],
  'a scale-down': NOT_ON_THE_NODE,
}

const store = (...folders: NonNullable<App['folders']>): Thing => ({ app: { kind: 'StatefulSet', folders } })
const pinned = (onNode: string): Thing => ({ app: { ...store({ at: '/data', onNode }).app, pinnedTo: 'w-1' } })
const daemon = (...folders: NonNullable<App['folders']>): Thing => ({ app: { kind: 'DaemonSet', folders } })
const DATA = { at: '/var/lib/grafana' }
const ROOT = { at: '/host', onNode: '/', isReadOnly: true } as const
const MINIO = daemon({ at: '/data', onNode: '/var/lib/minio' })
const RUN = { lasts: RUN_SECONDS + 120 }
const STEP = { pod: { ...RUN, owner: 'Workflow' } } as const
const JOB = { pod: { ...RUN, owner: 'Job' } } as const
const PULLS = { pull: RUN_SECONDS, lasts: 120, owner: 'Job' } as const
const ALONE = { app: { isRecreated: true, stop: 25 } } as const

const TABLE: [string, Row, Cells][] = [
  [
    'data in an emptyDir',
    {
      thing: { app: { folders: [DATA] } },
      folder: DATA.at,
      twins: {
        '/tmp': { app: { folders: [{ at: '/tmp' }] } },
        'the annotation for scratch files': {
          app: { folders: [DATA, { at: '/data' }], annotations: { 'noderoll.io/scratch': `${DATA.at},/data` } },
        },
      },
    },
    OF_DATA,
  ],
  [
    'the emptyDir of a native sidecar',
    {
      thing: store({ at: '/data', ofSidecar: true }),
      folder: '/data',
      twins: { 'its /tmp': store({ at: '/tmp', ofSidecar: true }) },
    },
    OF_DATA,
  ],
  [
    'an emptyDir that an init container prepares',
    {
      thing: store({ at: '/var/opt/mssql', isPrepared: true }),
      folder: '/var/opt/mssql',
      twins: {
        'its settings beside a claim': {
          app: { ...store({ at: '/opt/bitnami/redis/etc', isPrepared: true }).app, volume: 'ReadWriteOnce' },
        },
      },
    },
    OF_DATA,
  ],
  [
    'a hostPath at /tmp/kafka-logs',
    {
      thing: store({ at: '/tmp/kafka-logs', onNode: '/mnt/kafka' }),
      folder: '/mnt/kafka',
      twins: { "the node's /var/log": store({ at: '/data', onNode: '/var/log' }) },
    },
    OF_DATA,
  ],
  [
    "a hostPath beside the node's root",
    {
      thing: store({ at: '/backups', onNode: '/srv/backups' }, ROOT),
      folder: '/srv/backups',
      twins: { 'only that root': store(ROOT) },
    },
    OF_DATA,
  ],
  [
    'the hostPath of a pinned pod',
    { thing: pinned('/srv/mysql'), folder: '/srv/mysql', twins: { "the node's /var/log": pinned('/var/log') } },
    { ...OF_A_NODE, 'a move': [isRefused, HAS_NO_NODE], 'a replacement': [isRefused, HAS_NO_NODE] },
  ],
  [
    'the hostPath of a DaemonSet',
    {
      thing: MINIO,
      folder: '/var/lib/minio',
      twins: {
        'a CSI driver': daemon({ at: '/var/lib/kubelet', onNode: '/var/lib/kubelet' }, { at: '/mnt', onNode: '/mnt' }),
        'the annotation for scratch files': {
          app: { ...MINIO.app, annotations: { 'noderoll.io/scratch': '/var/lib/minio' } },
        },
      },
    },
    {
      ...OF_A_NODE,
      'a move': [deniesTheAllClear, passes],
      'a replacement': [costsOneStep, passes],
      'a forced resize': 'no drain evicts this pod',
    },
  ],
  [
    'the run of a custom resource',
    {
      thing: STEP,
      twins: {
        'a server with a liveness probe': { pod: { owner: 'VirtualMachineInstance', has: 'a liveness probe' } },
        'a server with a readiness gate': { pod: { owner: 'VirtualMachineInstance', has: 'a readiness gate' } },
      },
    },
    OF_A_RUN,
  ],
  [
    'a Job without retries',
    { thing: JOB, twins: { 'a Job with retries': { pod: { ...JOB.pod, retries: 6 } } } },
    OF_A_RUN,
  ],
  [
    'such a Job that still pulls its image',
    { thing: { pod: PULLS }, twins: { 'a Job with retries': { pod: { ...PULLS, retries: 6 } } } },
    OF_A_RUN,
  ],
  [
    'a pod without a controller',
    { thing: { pod: {} }, twins: { 'one that has finished': { pod: { lasts: 30 } } } },
    {
      ...OF_DATA,
      'the way back of a move': [staysBesideWayBack, 'a finished pod does not fail'],
      'the way back of a resize': 'the resize of its node is refused',
      'a Reboot': [staysAndWarns, passes],
      'a scale-down': NOT_ON_THE_NODE,
    },
  ],
  [
    'a single Recreate replica, if noderoll may not patch pods',
    { thing: { ...ALONE, mayNotPatchPods: true }, twins: { 'with that permission': ALONE } },
    {
      ...inEachJob([isRefusedAlone, passes]),
      'the way back of a move': [isRefusedAlone, movesBack],
      'the way back of a resize': [neverRunsTwice, movesBack],
      'a Reboot': [neverRunsTwice, passes],
      'a Terminate': [isNamedAsTwoWriters, passes],
      'a scale-down': NOT_ON_THE_NODE,
    },
  ],
]

describe.each(TABLE)('%s', (_, { thing, folder, twins }, cells) => {
  for (const [name, way] of Object.entries(WAYS)) {
    const cell = cells[name as keyof Cells]
    if (typeof cell === 'string') continue
    const [ofThing, ofTwin] = cell
    // biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
    it(`in ${name}: ${inWords(ofThing)}`, () => ofThing(way, thing, folder))
    if (typeof ofTwin === 'string') continue
    for (const [twin, alike] of Object.entries(twins)) {
      // biome-ignore lint/suspicious/useExpect: the assertions are in the function that it calls.
      it(`in ${name}, its twin (${twin}): ${inWords(ofTwin)}`, () => ofTwin(way, alike, undefined))
    }
  }
})

function inWords({ name }: Check): string {
  return name.replaceAll(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
}

describe('an accepted folder', () => {
  const ACCEPTED = accepts(`default/app:${DATA.at}`)

  it('leaves a second folder protected, which the name of the workload gives up', async () => {
    const thing = store(DATA, { at: '/data', onNode: '/srv/data' })

    const [[refused], [accepted]] = [
      await WAYS['a drain'](thing, ACCEPTED),
      await WAYS['a drain'](thing, accepts('default/app')),
    ]

    expect(refused).toMatchObject({ type: 'SettingsRefused', erased: [], said: expect.stringContaining('/srv/data') })
    expect(accepted).toMatchObject({ type: 'done', erased: { length: 2 }, result: { lostData: { names: naming() } } })
  })

  it('gives up no run', async () => {
    expect(await WAYS['a drain'](JOB, ACCEPTED)).toMatchObject([
      { type: 'done', tries: { app: [{ fate: 'finished' }] } },
    ])
  })

  it('allows no second writer', async () => {
    const app = { folders: [DATA], volume: 'ReadWriteMany', stop: 25 } as const

    const [end] = await WAYS['a resize']({ app, mayNotPatchPods: true }, ACCEPTED)

    expect(end).toMatchObject({ type: 'SettingsRefused', erased: [], mostAtOnce: { app: 1 } })
  })

  it.each(['the way back of a move', 'the way back of a resize'] as const)('opens %s', async (way) => {
    const [end] = await WAYS[way](store(DATA), ACCEPTED)

    expect(end).toMatchObject({ places: { app: [expect.stringMatching(/^w-/)] }, erased: [`app:${DATA.at}`] })
    expect(lossesIn(end)).toContain('default/app')
  })
})

describe('a refusal keeps no application down', () => {
  const bad = { app: 'app', symptom: 'crash' } as const
  const BAD = {
    move: job({ do: 'drain', asked: MOVE }, { added: newPool(1), bad }),
    resize: (thing: Thing, fields: Fields) =>
      job({ do: 'resize' }, { ...clusterWith({ app: { ...thing.app, prefers: 'w-1' } }, 'w-2'), nodes: 4, bad })(
        thing,
        fields,
      ),
  }

  describe.each(Object.entries(BAD))('a pod that a bad %s has moved runs again', (_, way) => {
    it.each<[string, Thing, Fields]>([
      ['with an accepted emptyDir', store(DATA), accepts(`default/app:${DATA.at}`)],
      ['with an accepted hostPath', store({ at: '/data', onNode: '/srv/data' }), accepts('default/app:/srv/data')],
      ['with drain.emptyDir: delete', store(DATA), { drain: { emptyDir: 'delete' } }],
    ])('%s', async (_, thing, fields) => {
      const [end] = await way(thing, fields)

      expect(end).toMatchObject({
        type: expect.stringMatching(/WorkloadsUnhealthy|SoakFailed/),
        places: { app: { length: 1 } },
      })
    })
  })
})

describe('a run that lasts too long', () => {
  const LONG = { pod: { owner: 'Workflow', lasts: 7_200 } } as const

  it.each(['a drain', 'a forced resize', 'a resize'] as const)('stops %s, and goes on', async (way) => {
    const [end] = await WAYS[way](LONG)

    expect(end).toMatchObject({ type: 'DrainBlocked', cordoned: [], said: expect.stringContaining('default/app') })
    expect(fatesIn(end)).toEqual(['runs'])
  })

  it.each(['a Reboot', 'a Terminate'] as const)(
    'gets its grace period before %s, whose result names it',
    async (way) => {
      const [end] = await WAYS[way](LONG)

      expect(end.tries.app).toMatchObject([{ fate: 'evicted' }])
      expect(end.tries.app?.[0]?.at).toBeGreaterThan(NOTICE_SECONDS - 240)
      expect(end.tries.app?.[0]?.at).toBeLessThan(NOTICE_SECONDS - 30)
      expect(lossesIn(end)).toContain('default/app')
    },
  )

  it('is given up by one pattern if it is an idle runner, and so is the next runner', async () => {
    const lonePods = [{ name: 'ci-runner', owner: 'EphemeralRunner', on: ['w-1', 'w-2'] }] as const

    const [stop, retry] = await job({ do: 'resize' }, { lonePods })({}, {}, FOLLOWS)

    expect(stop).toMatchObject({ type: 'DrainBlocked', tries: { 'ci-runner': [{ fate: 'runs' }] } })
    expect(stop.remedies).toContainEqual(
      expect.objectContaining({ kind: 'accept', spec: accepts('default/ci-runner-*') }),
    )
    expectSuccess(retry)
    expect(retry.tries['ci-runner']).toMatchObject([{ fate: 'evicted' }, { fate: 'evicted' }, { fate: 'runs' }])
    expect(retry.seconds).toBeLessThan(DRAIN_TIMEOUT_SECONDS)
  })
})

it.each<[string, Thing, string]>([
  ['a Job with retries', { pod: { ...JOB.pod, retries: 6 } }, 'default/app'],
  ['another owner', { pod: { ...STEP.pod, has: 'a liveness probe' } }, 'default/app'],
  ['a pod', { pod: { ...JOB.pod, retries: 6 } }, 'default/app-x7k2p'],
])('drain.waitCompleted takes the name of %s', async (_, thing, name) => {
  const ends = await WAYS['a drain'](thing, { drain: { waitCompleted: [name] } })

  expect(ends).toMatchObject([{ type: 'done', tries: { app: [{ fate: 'finished' }] } }])
})

describe.each([
  ['a pinned pod', pinned('/srv/mysql')],
  ['a DaemonSet', MINIO],
])('the autoscaler spares the node with the data of %s', (_, thing) => {
  const [autoscaler, LOOK] = [{ deletesAfter: 1_200 }, { do: 'look', pause: 1_500 } as const]

  it('after a repeat of the drain', async () => {
    const ends = await job(W1, { autoscaler })(thing, {}, {}, LOOK)

    expect(ends).toMatchObject([{ type: 'done' }, { type: 'done' }, { deleted: [], erased: [] }])
  })

  it('after a drain of two nodes that has stopped at the second', async () => {
    const lonePods = [{ name: 'step', owner: 'Workflow', on: ['w-2'], lasts: 7_200 }] as const
    const step = { do: 'drain', asked: { names: ['w-1', 'w-2'] } } as const
    const apps = clusterWith(thing, 'w-1', { name: 'other', on: ['w-2'] }).apps

    const ends = await job(step, { autoscaler, apps, lonePods, nodes: 3 })(thing, {}, LOOK)

    expect(ends).toMatchObject([
      { type: 'DrainBlocked', cordoned: ['w-1'] },
      { deleted: [], erased: [] },
    ])
  })
})
