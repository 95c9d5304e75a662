// Draws a story of a drain or a move from a seed. Most good ones look bad in some way.

import { type Dice, diceOf } from '../dice.ts'
import { DNS } from '../draw-test-pod.ts'
import type { App, BadChange, LifeEvent, Symptom } from '../story.ts'
import type { Joining } from '../world/machine.ts'
import { type Asked, checkedLoopOver, type DrainStep, type DrainStory, MOVE, newPool } from './story.ts'

/** Keeps these stories apart from the resizes of the same seed. */
const OF_DRAINS = 3
const OF_FURTHER_FAULTS = 4
const SHARE_OF_MOVES = 0.7
const SECONDS_PER_NODE = 80
const SOAK_SECONDS = 600
const LONG_AGO = -1_500

interface Stage extends Dice {
  readonly nodes: number
  readonly apps: readonly App[]
  /** A node with this room holds its share of all pods. */
  readonly share: number
}

type Trouble = Partial<Omit<DrainStory, 'steps'>>

export type DrainKind = 'moves' | 'drains'

export function drainStoryOf(seed: number, number: number, only?: DrainKind): DrainStory {
  const dice = diceOf(seed, number, OF_DRAINS)
  const movesPool = only === undefined ? dice.chance(SHARE_OF_MOVES) : only === 'moves'
  const isRack = !movesPool && dice.chance(0.5)
  const nodes = isRack ? dice.pick(12, 16, 24) : dice.pick(3, 3, 4, 5, 6)
  const apps = appsOf(dice, nodes)
  const pods = apps.reduce((sum, { kind, replicas = 1 }) => sum + (kind === 'DaemonSet' ? 0 : replicas), 0)
  const stage = { ...dice, nodes, apps, share: Math.ceil(pods / nodes) }
  const story = movesPool ? moveOf(stage) : maintenanceOf(stage)
  const further = { ...stage, ...diceOf(seed, number, OF_FURTHER_FAULTS) }
  return JSON.parse(JSON.stringify(movesPool ? withFlaps(story, further) : isRack ? story : asLoop(story, further)))
}

/** A good pool may begin to fail in the soak, and always recover. */
function withFlaps(story: DrainStory, { chance, pick, below, apps }: Stage): DrainStory {
  if (story.bad || !chance(0.15)) return story
  const bad = { app: pick(...apps.slice(0, 4)).name, symptom: 'flaps' } as const
  return withTrouble(story, {
    bad,
    life: [{ what: 'change turns bad', after: 'the selection is empty', at: 60 + below(300) }],
  })
}

/** Drains and maintains three nodes in turn. Most of these maintenances break an app, often a store on local volumes. */
function asLoop(story: DrainStory, { chance, pick, apps }: Stage): DrainStory {
  if (story.bad || story.room || !chance(0.5)) return story
  const nodes = ['w-1', 'w-2', 'w-3']
  const store = chance(0.5) && ({ name: 'store', kind: 'StatefulSet', on: nodes, onlyOn: nodes, apart: true } as const)
  const app = store ? store.name : pick(...apps.slice(0, 4)).name
  const bad = chance(0.7) && { app, symptom: pick<BadChange['symptom']>('crash', 'unready', 'no image') }
  return withTrouble({ ...story, steps: checkedLoopOver(nodes) }, { apps: store ? [store] : [], bad })
}

function appsOf({ pick, chance }: Dice, nodes: number): App[] {
  const app = (name: string, replicas: number, more: Partial<App> = {}): App => {
    const budget = replicas > 1 ? chance(0.3) : undefined
    return { name, replicas, start: pick(0, 5, 5, 15, 40, 90), stop: pick(1, 5, 30), budget, ...more }
  }
  const db = chance(0.6)
    ? app('db', 1, { kind: 'StatefulSet', volume: 'ReadWriteOnce', mount: pick(3, 30, 30, 120) })
    : app('db', 3, { kind: 'StatefulSet' })
  const uses = chance(0.4) && { app: 'db', symptom: pick('unready', 'crash') }
  return [
    app('web', pick(2, 3, 4, nodes + 2), { uses, isBalanced: chance(0.3) }),
    app('api', pick(1, 2, 3), { needs: chance(0.3) && 'web' }),
    app('admin', 1),
    db,
    { name: 'agent', kind: 'DaemonSet', start: pick(0, 5, 15) },
    DNS,
  ]
}

function moveOf(stage: Stage): DrainStory {
  const { pick, chance, nodes, apps, share } = stage
  const grows = chance(0.25) && 'new'
  const added: Joining[] = [...newPool(grows ? pick(0, 0, 1) : nodes), ...(chance(0.1) ? [{ pool: 'third' }] : [])]
  const isBad = chance(0.5)
  const troubles = [
    ...(isBad ? [faultOfPool(stage, grows ? 'a-52' : 'n-2')] : []),
    ...Array.from({ length: pick(0, 1, 1, 2) }, () => falseAlarm(stage, added.length)),
  ]
  const move: DrainStep = { do: 'drain', asked: { ...MOVE, autoscaler: grows && true } }
  const retry = pick<DrainStep[]>([], [], [move], [{ do: 'repair' }, move])
  const usual = {
    nodes,
    apps,
    added,
    room: share + pick(2, 4),
    network: {},
    autoscaler: { grows, deletesAfter: chance(0.3) && pick(30, 600) },
    life: interruptionsOf(stage, nodes * SECONDS_PER_NODE + SOAK_SECONDS),
    steps: [move, ...retry.map((step) => ({ ...step, onlyAfterStop: true }) as const)],
  }
  return troubles.reduce(withTrouble, usual)
}

/** An app replaces the one with its name. */
function withTrouble(story: DrainStory, { apps = [], life = [], autoscaler, ...fields }: Trouble): DrainStory {
  const byName = new Map([...story.apps, ...apps].map((app) => [app.name, app]))
  return {
    ...story,
    ...fields,
    apps: [...byName.values()],
    life: [...(story.life ?? []), ...life],
    autoscaler: { ...story.autoscaler, ...autoscaler },
  }
}

/** After each of these, something fails without the old pool, if it meets a pod. */
function faultOfPool({ pick, chance, apps, nodes }: Stage, oneNode: string): Trouble {
  const [on, victim] = [chance(0.3) && oneNode, pick(...apps.slice(0, -1)).name]
  const web = apps[0] as App
  const ofApp = (symptom: BadChange['symptom']): Trouble => ({ bad: { app: victim, symptom, on } })
  const hasStrayed = { addedBefore: 600, life: [{ what: 'restart', app: victim, at: -400 }] } as const
  return pick<Trouble>(
    ofApp('crash'),
    ofApp(pick('crash', 'unready', 'no image')),
    ofApp(pick('unready', 'no image')),
    ofApp(pick(10, 60, 120, 300)),
    ofApp(pick(120, 480, 1_500)),
    { ...ofApp(pick<Symptom>('crash', 'unready', 120)), ...hasStrayed },
    { bad: { symptom: pick('crash', 'stuck', 'no network', 'cut off'), on } },
    { bad: { symptom: pick('no network', 'no resolver', 'small packets', 'no pulls'), on } },
    {
      bad: { app: 'db', symptom: 'fails clients' },
      apps: [{ ...web, uses: { app: 'db', symptom: pick('crash', 'unready') } }],
    },
    pick<Trouble>(
      { cronJobs: [{ name: 'report', every: pick(60, 300, 3_600) }], bad: { app: 'report', symptom: 'crash' } },
      { apps: [{ name: 'files', volume: 'ReadWriteOnce' }], bad: { symptom: 'no disks', on } },
      { apps: [{ name: 'spread', replicas: nodes + 2, spread: 'host' }] },
    ),
    pick<Trouble>(
      { apps: [{ name: 'legacy', replicas: pick(0, 1), pool: 'old' }] },
      { apps: [{ name: 'driver', kind: 'DaemonSet', pool: 'old' }] },
      { cronJobs: [{ name: 'backup', pool: 'old' }], forbidden: chance(0.3) && ['cronjobs'] },
    ),
    pick<Trouble>(
      { added: newPool(nodes, { taint: 'arm' }) },
      { added: newPool(1), autoscaler: { grows: pick(undefined, 'old') } },
      { autoscaler: { most: 1 } },
    ),
  )
}

/** None of these is a fault of the new pool. */
function falseAlarm(stage: Stage, added: number): Trouble {
  const { pick, below, apps, nodes } = stage
  const [victim, at] = [pick(...apps.slice(0, -1)), below(nodes * SECONDS_PER_NODE + SOAK_SECONDS)]
  return pick<Trouble>(
    { life: [eventOf(stage, at)] },
    { life: [eventOf(stage, at)] },
    { life: [eventOf(stage, at)] },
    { life: [{ what: 'registry fails', at: below(nodes * SECONDS_PER_NODE), lasts: pick(40, 40, 180) }] },
    { apps: [{ ...victim, crashesFor: victim.kind === 'DaemonSet' ? 180 : pick(20, 20, 60) }] },
    pick<Trouble>(
      { cronJobs: [{ name: 'mail', every: 120, failsEvery: pick(undefined, 2) }] },
      { apps: [{ name: 'even', replicas: nodes, spread: 'host', honorsTaints: true }] },
    ),
    { apps: [{ name: 'metrics', volume: 'ReadWriteOnce', start: 480 }] },
    { life: [{ what: 'node is replaced', on: `w-${1 + below(nodes)}`, at: -5, lasts: pick(30, 90) }] },
    { life: added > 1 ? [{ what: 'node vanishes', on: 'n-1', at }] : [] },
    { life: [{ what: 'uncordon', on: 'w-1', after: 'w-1 is empty', at: 5 }] },
  )
}

function eventOf({ pick, apps }: Stage, at: number): LifeEvent {
  const [app, symptom] = [pick(...apps.slice(0, -1)).name, pick('crash', 'unready')]
  const event = pick<LifeEvent>(
    { what: pick('deploy', 'restart') },
    { what: 'scale', by: pick(-2, -1, 1, 2) },
    pick<LifeEvent>({ what: 'one crash' }, { what: 'flapping' }, { what: 'pod fails', symptom, lasts: pick(15, 60) }),
    { what: 'outage', symptom, lasts: pick(60, 240) },
    pick<LifeEvent>({ what: 'deploy', symptom }, { what: 'outage', symptom, at: LONG_AGO }),
  )
  return { app, at, ...event }
}

function maintenanceOf(stage: Stage): DrainStory {
  const { pick, chance, below, nodes, apps, share } = stage
  const count = nodes > 6 ? pick(nodes / 4, nodes / 2) : 1 + Number(nodes > 3 && Boolean(chance(0.4)))
  const names = Array.from({ length: count }, (_, at) => `w-${at + 1}`)
  const isFull = chance(0.25)
  const option = isFull && pick<Asked>({}, { acceptPending: true }, { autoscaler: true })
  const usual = {
    nodes,
    apps,
    room: isFull && share + 1,
    autoscaler: { grows: option?.autoscaler && 'old' },
    life: interruptionsOf(stage, names.length * SECONDS_PER_NODE),
    steps: [{ do: 'drain', asked: { names, ...option } }] as const,
  }
  const trouble = (): Trouble =>
    pick<Trouble>(
      { life: [eventOf(stage, below(SECONDS_PER_NODE) - 20)] },
      { life: [eventOf(stage, below(SECONDS_PER_NODE) - 20)] },
      { life: [{ what: 'registry fails', lasts: pick(40, 180) }] },
      {
        added: newPool(1),
        bad: { app: pick(...apps.slice(0, 4)).name, symptom: pick<BadChange['symptom']>('crash', 'no image', 10) },
      },
      { apps: [{ name: 'local', pinnedTo: 'w-1' }] },
      { apps: [{ name: 'lost', on: ['w-1'], hasLostImage: true }] },
      { life: [{ what: 'cordon', on: pick('w-1', 'w-3'), at: -60 }] },
    )
  return Array.from({ length: pick(0, 1, 1, 2) }, trouble).reduce(withTrouble, usual)
}

function interruptionsOf({ chance, pick, below }: Stage, seconds: number): LifeEvent[] {
  const all = [chance(0.08) && pick('cancel', 'cancel now'), chance(0.2) && ('worker dies' as const)]
  return all.flatMap((what) => (what ? { what, at: 2 + below(seconds) } : []))
}
