import { describe, expect, it } from 'vitest'
import { playDrains } from '../drain/case.ts'
import { type Asked, type DrainStep, newPool } from '../drain/story.ts'
import { ALL, lateBudget, saying } from './words.ts'

const WEB = { name: 'web', on: ALL }
const AGENT = { name: 'agent', kind: 'DaemonSet' } as const
const CLEAN = { protected: [], outOfBalancers: [], marked: [] }
const drain = (asked: Asked, more: object = {}): DrainStep => ({ do: 'drain', asked, ...more })
const W1 = drain({ names: ['w-1'] })
const ONE_AT_A_TIME = { overrideMaxUnavailable: 1 }

describe('the pods of a drained node', () => {
  it('starts a single replica elsewhere first, and leaves only a cordon', async () => {
    const [end] = await playDrains({ apps: [WEB, AGENT, { name: 'admin', on: ['w-1'], start: 40 }], steps: [W1] })

    expect(end).toMatchObject({ type: 'done', cordoned: ['w-1'], ...CLEAN, fewest: { admin: 1, web: 2 } })
    expect(end.places.admin).toEqual([saying(/w-[23]/)])
  })

  it('waits beyond its time limit for a PDB that the pods of the other nodes use in turn', async () => {
    const names = ['w-1', 'w-2', 'w-3', 'w-4', 'w-5', 'w-6']
    const apps = [{ name: 'web', on: names, start: 240, budget: true } as const]

    const [end] = await playDrains({ nodes: 8, apps, steps: [drain({ names })], hasNoControl: true })

    expect(end).toMatchObject({ type: 'done', cordoned: names, fewest: { web: 5 } })
  })

  it('moves replicas a few at a time, and ends once the last has stayed Ready for 30 s', async () => {
    const [end] = await playDrains({
      apps: [{ name: 'web', on: Array(4).fill('w-1'), maxSurge: 0 }],
      steps: [W1],
      isExact: true,
    })

    expect(end).toMatchObject({ type: 'done', fewest: { web: 3 } })
    expect(end.places.web).toHaveLength(4)
    // A pod is Ready 8 s after the eviction of the one before it.
    expect(end.seconds - (end.moves.at(-1)?.at ?? 0)).toBeCloseTo(8 + 30 + 2, -1)
  })

  it('repeats a refused eviction within a second after its PDB allows it', async () => {
    const apps = [{ name: 'web', on: Array(3).fill('w-1'), start: 21, budget: true, maxSurge: 0 } as const]
    // Otherwise, noderoll itself waits for each new pod, and the PDB refuses nothing.
    const spec = { workloads: { skip: [{ namespace: 'default' }] } }

    const [end] = await playDrains({ apps, steps: [drain({ names: ['w-1'] }, { spec })], isExact: true })

    const [first = 0, second = 0, third = 0] = end.moves.map(({ at }) => at)
    expect(end).toMatchObject({ type: 'done', fewest: { web: 2 } })
    // A pod is Ready 24 s after the eviction of the one before it.
    expect([second - first, third - second].map(Math.floor)).toEqual([24, 24])
  })

  it('drains its nodes together, at the pace of each workload', async () => {
    const names = ['w-1', 'w-2', 'w-3', 'w-4']
    const apps = [
      { name: 'web', on: [...names, 'w-5'], start: 20 },
      ...names.map((on) => ({ name: `on-${on}`, on: [on, 'w-5'] })),
    ]
    const [end] = await playDrains({ nodes: 6, apps, steps: [drain({ names })], isExact: true })

    expect(end).toMatchObject({ type: 'done', cordoned: names, fewest: { web: 4 } })
    expect(end.moves.filter(({ app, at }) => app !== 'web' && at < 5)).toHaveLength(4)
  })

  it.each([
    ['at once', 'crash'],
    ['after 10 s', 10],
  ] as const)('stops at a patched node on which they crash %s', async (_, symptom) => {
    const patched = { added: newPool(1), bad: { app: 'web', symptom } }
    const [end] = await playDrains({
      ...patched,
      apps: [
        { ...WEB, on: ['w-1', ...ALL] },
        { name: 'api', on: ['w-1', 'w-1', 'w-1', 'w-2'] },
      ],
      steps: [W1],
    })

    expect(end).toMatchObject({ type: 'WorkloadsUnhealthy', cordoned: [], fewest: { web: 3 }, said: saying(/n-1/) })
    expect(end.places.web).toEqual(Array(4).fill(saying(/^w-/)))
    expect(end.marked).toEqual(['n-1'])
  })

  it('takes a database down only once the other pods of several nodes have started', async () => {
    const db = { name: 'db', kind: 'StatefulSet', on: ['w-2'], volume: 'ReadWriteOnce' } as const
    const life = [{ what: 'registry fails', lasts: 40 }] as const
    const [end] = await playDrains({ apps: [WEB, db], life, steps: [drain({ names: ['w-1', 'w-2'] })] })

    expect(end.type).toBe('done')
    expect(end.downSeconds.db).toBeLessThan(20)
  })

  it('lets the crashed client of a slow database start once more', async () => {
    const db = { name: 'db', kind: 'StatefulSet', on: ['w-1'], volume: 'ReadWriteOnce', mount: 120, start: 90 } as const
    const client = { name: 'shop', on: ALL, uses: { app: 'db', symptom: 'crash' } } as const

    expect(await playDrains({ apps: [client, db], steps: [W1] })).toMatchObject([{ type: 'done' }])
  })

  it('names a pod that its strict spread holds, and ends', async () => {
    const [end] = await playDrains({
      apps: [{ ...WEB, on: [...ALL, ...ALL], spread: 'host' }],
      steps: [drain({ names: ['w-1'], acceptPending: true })],
    })

    expect(end).toMatchObject({ type: 'done', result: { drain: { waiting: ['Deployment default/web'] } } })
    expect(end.seconds).toBeLessThan(180)
  })

  it('cordons all selected nodes first, so that no pod moves twice', async () => {
    const [end] = await playDrains({ apps: [WEB], steps: [drain({ names: ['w-1', 'w-2'] })] })

    expect(end.moves).toMatchObject([{ cordoned: ['w-1', 'w-2'] }, {}])
    expect(end.places.web).toEqual(['w-3', 'w-3', 'w-3'])
  })

  it('does not run a named workload twice', async () => {
    const spec = { drain: { runOnce: ['default/bot'] } }
    const [end] = await playDrains({
      apps: [{ name: 'bot', on: ['w-1'], lock: 'crash' }],
      steps: [drain({ names: ['w-1'] }, { spec })],
    })

    expect(end).toMatchObject({ type: 'done', fewest: { bot: 0 }, places: { bot: [saying(/w-[23]/)] } })
  })

  it('names a pod that is tied to the node, which runs again after the uncordon', async () => {
    const [end, next] = await playDrains({
      apps: [WEB, { name: 'local', pinnedTo: 'w-1' }],
      steps: [W1, { do: 'kubectl', words: ['uncordon', 'w-1'] }, drain({ names: ['w-2'] })],
    })

    expect(end).toMatchObject({ type: 'done', result: { drain: { waiting: ['Deployment default/local'] } } })
    expect(end.plan?.findings).toContainEqual(expect.objectContaining({ code: 'workloadDown', cause: 'untilBack' }))
    expect(next).toMatchObject({ type: 'done', cordoned: ['w-2'], places: { local: ['w-1'] } })
  })

  it('goes on to the next node while a tied pod waits', async () => {
    const apps = [WEB, { name: 'local', pinnedTo: 'w-1' }, { name: 'pair', on: ['w-1', 'w-2'], onlyOn: ['w-1', 'w-2'] }]
    const [end] = await playDrains({ apps, steps: [drain({ names: ['w-1', 'w-2'], acceptPending: true })] })

    expect(end).toMatchObject({ type: 'done', cordoned: ['w-1', 'w-2'], places: { local: [], pair: [] } })
    expect(end.seconds).toBeLessThan(180)
  })

  it('starts the last replica first if its Deployment is scaled down meanwhile', async () => {
    const [end] = await playDrains({
      apps: [{ name: 'web', on: ['w-1', 'w-2'], start: 90 }],
      life: [{ what: 'scale', app: 'web', at: 30, by: -1 }],
      steps: [drain({ names: ['w-1', 'w-2'] })],
    })

    expect(end).toMatchObject({ type: 'done', fewest: { web: 1 }, places: { web: ['w-3'] } })
  })

  it('watches the moved pods although a tied pod waits', async () => {
    const [end] = await playDrains({
      apps: [WEB, { name: 'local', pinnedTo: 'w-1' }],
      added: newPool(1),
      bad: { app: 'web', symptom: 10 },
      steps: [drain({ names: ['w-1'] })],
    })

    expect(end).toMatchObject({ type: 'WorkloadsUnhealthy', cordoned: [], places: { local: ['w-1'] } })
  })

  it('stops, and brings a tied server back, if a client fails without it', async () => {
    const [end, named] = await playDrains({
      apps: [
        { ...WEB, uses: { app: 'db', symptom: 'crash' } },
        { name: 'db', kind: 'StatefulSet', pinnedTo: 'w-1' },
      ],
      steps: [W1, { do: 'drain', asked: { names: ['w-1'], ignore: ['default/web'] }, pause: 600 }],
      hasNoControl: true,
    })

    expect(end).toMatchObject({ type: 'WorkloadsUnhealthy', cordoned: [], places: { db: ['w-1'] } })
    expect(end.remedies.map(({ spec }) => spec)).toContainEqual({ drainNodes: { ignore: ['default/web'] } })
    expect(named).toMatchObject({ type: 'done', cordoned: ['w-1'] })
    expect(end.downSeconds.db).toBeLessThan(300)
  })

  it.each(['w-1', 'w-2'])(
    'takes no database on %s down while a failing pod keeps w-1 from being emptied',
    async (on) => {
      const [end] = await playDrains({
        nodes: 4,
        apps: [
          { name: 'lost', on: ['w-1'], hasLostImage: true },
          { name: 'db', kind: 'StatefulSet', on: [on], volume: 'ReadWriteOnce' },
          { name: 'web', on: ['w-2', 'w-3'], start: 40 },
        ],
        steps: [drain({ names: ['w-1', 'w-2'] })],
      })

      expect(end).toMatchObject({ said: saying(/Why: .*default\/lost/), cordoned: [], fewest: { lost: 1, db: 1 } })
      expect(end.seconds).toBeLessThan(1_000)
    },
  )

  it('keeps a single replica running if its image has left the registry', async () => {
    const [end] = await playDrains({ apps: [{ name: 'lost', on: ['w-1'], hasLostImage: true }], steps: [W1] })

    expect(end).toMatchObject({ verdict: 'stop before a loss', cordoned: [], fewest: { lost: 1 } })
  })

  it('stop the drain if an app goes down on another node', async () => {
    const [end] = await playDrains({
      apps: [
        { ...WEB, start: 40 },
        { name: 'other', on: ['w-3'] },
      ],
      life: [{ what: 'outage', app: 'other', symptom: 'crash', after: 'w-1 is cordoned' }],
      steps: [W1],
    })

    expect(end).toMatchObject({ type: 'WorkloadsUnhealthy', said: saying(/Down now: default\/other/) })
  })
})

describe('without room on the other nodes', () => {
  const FULL = { room: 2, apps: [{ name: 'web', on: [...ALL, ...ALL] }] }

  it('refuses before the cordon', async () => {
    const [end] = await playDrains({ ...FULL, steps: [W1] })

    expect(end).toMatchObject({ said: saying(/no capacity/), verdict: 'stop before a loss', cordoned: [], moves: [] })
  })

  it('leaves the pods Pending with acceptPending, and names them', async () => {
    const [end] = await playDrains({ ...FULL, steps: [drain({ names: ['w-1'], acceptPending: true })] })

    expect(end).toMatchObject({ type: 'done', result: { drain: { waiting: ['Deployment default/web'] } } })
  })

  it('also empties a second node with acceptPending', async () => {
    const [end] = await playDrains({ ...FULL, steps: [drain({ names: ['w-1', 'w-2'], acceptPending: true })] })

    expect(end).toMatchObject({ type: 'done', places: { web: ['w-3', 'w-3'] } })
  })

  it('waits for the node of an autoscaler', async () => {
    const steps = [drain({ names: ['w-1'], autoscaler: true })]
    const [end] = await playDrains({ ...FULL, autoscaler: { grows: 'old' }, steps })

    expect(end).toMatchObject({ type: 'done', fewest: { web: 5 } })
    expect(end.places.web).toEqual(['a-51', 'a-51', 'w-2', 'w-2', 'w-3', 'w-3'])
  })

  it('returns the node if the autoscaler never acts', async () => {
    const [end] = await playDrains({ ...FULL, steps: [drain({ names: ['w-1'], autoscaler: true })] })

    expect(end).toMatchObject({ verdict: 'stop before a loss', cordoned: [], fewest: { web: 5 } })
  })
})

describe('after a failure or a cancel', () => {
  const BOTH = drain({ names: ['w-1', 'w-2'] }, { spec: ONE_AT_A_TIME })

  it('keeps the emptied node, returns the other, and needs no accept', async () => {
    const [stop, again] = await playDrains({
      apps: [WEB, { name: 'db', kind: 'StatefulSet', replicas: 2, pinnedTo: 'w-2', budget: true }],
      life: [lateBudget('db', 'w-1'), { what: 'delete', app: 'db', after: 'run 1 ends' }],
      steps: [BOTH, BOTH],
      hasNoControl: true,
    })

    expect(stop).toMatchObject({ type: 'DrainBlocked', cordoned: ['w-1'], ...CLEAN })
    expect(stop.said).not.toMatch(/noderoll (accept|undo)/)
    expect(again).toMatchObject({ type: 'done', cordoned: ['w-1', 'w-2'] })
  })

  it('returns the node in progress and the waiting one, but not the cordon of a person', async () => {
    const [end] = await playDrains({
      nodes: 4,
      apps: [{ name: 'web', on: ['w-1', 'w-1', 'w-1', 'w-2', 'w-3'], start: 60 }],
      life: [
        { what: 'cordon', on: 'w-3', at: -60 },
        { what: 'cancel now', at: 20 },
      ],
      steps: [drain({ names: ALL }, { spec: ONE_AT_A_TIME })],
    })

    expect(end).toMatchObject({ type: 'cancelled', cordoned: ['w-3'], ...CLEAN })
  })

  describe('whose node is empty, but whose pods nobody has watched', () => {
    const DB = { name: 'db', kind: 'StatefulSet', on: ['w-1'], volume: 'ReadWriteOnce' } as const
    const life = [{ what: 'cancel now', after: 'w-1 is empty', at: 2 }] as const
    const crash = { what: 'pod fails', app: 'db', after: 'w-1 is empty', at: 25 } as const
    const steps = [W1, { ...W1, pause: 2 }]

    it('lets the retry wait until they have stayed Ready', async () => {
      const [stop, again] = await playDrains({ apps: [WEB, { ...DB, start: 90 }], life, steps })

      expect([stop.type, stop.places.db]).toEqual(['cancelled', []])
      expect(again).toMatchObject({ type: 'done', cordoned: ['w-1'], places: { db: [saying(/w-[23]/)] } })
      expect(again?.seconds).toBeGreaterThan(90)
    })

    it.each([2, 300])('fails a retry after %i s if they crash', async (pause) => {
      const [, again] = await playDrains({ apps: [WEB, DB], life: [...life, crash], steps: [W1, { ...W1, pause }] })

      expect(again?.type).toBe('WorkloadsUnhealthy')
    })

    it.each<[string, DrainStep[]]>([
      ['a release', [{ do: 'release' }, W1]],
      ['--ignore', [drain({ names: ['w-1'], ignore: ['default/api'] })]],
    ])('fails a retry if one of several replicas has crashed meanwhile, until %s accepts it', async (_, accepting) => {
      const apps = [{ name: 'api', on: ['w-1', 'w-2', 'w-2', 'w-2'] }]

      const ends = await playDrains({
        apps,
        life: [...life, { ...crash, app: 'api', on: 'w-3', symptom: 'crash' }],
        steps: [W1, { ...W1, pause: 40 }, ...accepting],
        hasNoControl: true,
      })

      expect([ends[1]?.type, ends.at(-1)?.type]).toEqual(['WorkloadsUnhealthy', 'done'])
    })

    it('lets the retry wait after a drain of another node, too', async () => {
      const other = drain({ names: ['w-4'], ignore: ['default/db'] }, { pause: 2 })

      const ends = await playDrains({
        nodes: 4,
        apps: [WEB, { ...DB, start: 240 }],
        life,
        steps: [W1, other, { ...W1, pause: 2 }],
        hasNoControl: true,
      })

      expect(ends.map(({ type, places }) => [type, places.db?.length])).toEqual([
        ['cancelled', 0],
        ['done', 0],
        ['done', 1],
      ])
    })

    it('lets a release accept the pod that a stop has named', async () => {
      const steps = [W1, { ...W1, pause: 60 }, { do: 'release' }, W1] as const

      const ends = await playDrains({ apps: [WEB, DB], life: [...life, crash], steps, hasNoControl: true })

      expect(ends.map(({ type }) => type)).toEqual(['cancelled', 'WorkloadsUnhealthy', 'released', 'done'])
    })

    it('does not let the retry wait for a pod that needs that node', async () => {
      const [, again] = await playDrains({ apps: [WEB, { ...DB, pinnedTo: 'w-1' }], life, steps })

      expect(again).toMatchObject({ type: 'done', cordoned: ['w-1'] })
    })
  })

  it('reports no outage of a single replica whose move it takes back', async () => {
    const apps = [{ name: 'admin', on: ['w-1'], start: 90 }]
    const [end] = await playDrains({ apps, life: [{ what: 'cancel now', at: 30 }], steps: [W1] })

    expect(end).toMatchObject({ places: { admin: ['w-1'] }, result: { applications: { outages: { count: 0 } } } })
  })

  it('goes on after each restart of the worker', async () => {
    const [end] = await playDrains({
      apps: [WEB, { name: 'admin', on: ['w-1'], start: 40 }],
      life: [1, 15, 70].map((at) => ({ what: 'worker dies', at })),
      steps: [BOTH],
    })

    expect(end).toMatchObject({ type: 'done', cordoned: ['w-1', 'w-2'], ...CLEAN, fewest: { admin: 1, web: 2 } })
  })
})

describe('beside other jobs', () => {
  it('keeps the stop of a resize, and its undo', async () => {
    const [stop, drained, undone] = await playDrains({
      apps: [WEB, AGENT],
      bad: { app: 'agent', symptom: 'crash' },
      steps: [
        { do: 'resize', looksAfter: true },
        drain({ names: ['w-3'] }, { looksAfter: true }),
        { do: 'kubectl', words: ['uncordon', 'w-3'] },
        { do: 'resize', spec: { undo: true } },
      ],
    })

    expect(stop).toMatchObject({ type: 'VerifyFailed' })
    expect(drained).toMatchObject({ type: 'done', marked: stop.marked })
    expect(drained?.statusAfter?.drains?.otherError).toEqual(saying(/agent/))
    expect(undone).toMatchObject({ type: 'done', cordoned: [], places: { agent: ALL } })
  })

  it('lets a later resize say that the node is cordoned', async () => {
    const [, resized] = await playDrains({ apps: [WEB], steps: [W1, { do: 'resize' }] })

    expect(resized).toMatchObject({ type: 'done', cordoned: ['w-1'], said: saying(/w-1 stays cordoned/) })
  })

  it('names all missing rights in one error, before the cordon', async () => {
    const forbidden = ['nodes', 'poddisruptionbudgets']
    const [end] = await playDrains({ apps: [WEB], forbidden, steps: [W1], hasNoControl: true })

    expect(end).toMatchObject({ type: 'NotAllowed', said: saying(/nodes.*poddisruptionbudgets/s), cordoned: [] })
  })
})

describe('unusual nodes', () => {
  const DIES = [{ what: 'node dies', on: 'w-1', at: -60 }] as const

  it('empties a dead node within two minutes', async () => {
    const [end] = await playDrains({ apps: [WEB], life: DIES, steps: [W1] })

    expect(end).toMatchObject({ type: 'done', cordoned: ['w-1'] })
    expect(end.places.web).toHaveLength(3)
    expect(end.seconds).toBeLessThan(120)
  })

  it('says that a dead node holds the pod of a StatefulSet', async () => {
    const apps = [{ name: 'db', kind: 'StatefulSet', on: ['w-1'] }] as const
    const [end] = await playDrains({ apps, life: DIES, steps: [W1], hasNoControl: true })

    expect(end).toMatchObject({ type: 'DrainBlocked', said: saying(/out-of-service/) })
  })

  it('refuses the only node, unless its pods may wait', async () => {
    const steps = [W1, drain({ names: ['w-1'], acceptPending: true })]
    const ends = await playDrains({ nodes: 1, apps: [{ name: 'web' }], steps, hasNoControl: true })

    expect(ends).toMatchObject([
      { said: saying(/the cluster has no other node/), cordoned: [] },
      { type: 'done', cordoned: ['w-1'], places: { web: [] } },
    ])
  })

  it('empties a node that is already cordoned', async () => {
    const [end] = await playDrains({ apps: [WEB], life: [{ what: 'cordon', on: 'w-1', at: -60 }], steps: [W1] })

    expect(end).toMatchObject({ type: 'done', cordoned: ['w-1'], ...CLEAN, moves: [{ app: 'web' }] })
  })

  it('ends at once for an empty node, also a second time', async () => {
    const ends = await playDrains({ apps: [{ name: 'web', on: ['w-2'] }, AGENT], steps: [W1, W1] })

    expect(ends).toMatchObject(Array(2).fill({ type: 'done', cordoned: ['w-1'], ...CLEAN, moves: [] }))
    expect(Math.max(...ends.map(({ seconds }) => seconds))).toBeLessThan(20)
  })

  it('notes that it has not checked the etcd of a control-plane node', async () => {
    const [end] = await playDrains({ control: 3, apps: [WEB], steps: [W1] })

    expect(end).toMatchObject({ type: 'done', said: saying(/has not checked etcd/) })
  })

  it.each([
    [{ names: ['w-9'] }, /has no node w-9/],
    [{ selector: 'pool=none' }, /no node has the labels pool=none/],
  ])('refuses %j', async (asked, words) => {
    const [end] = await playDrains({ apps: [WEB], steps: [drain(asked)], hasNoControl: true })

    expect(end).toMatchObject({ type: 'SettingsRefused', said: saying(words), cordoned: [] })
  })
})
