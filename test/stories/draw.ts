// Draws a story from a seed. Stories have far more trouble than real clusters.

import { type Dice, diceOf } from './dice.ts'
import { withIncident } from './draw-incidents.ts'
import { MANY_NODES, withInit } from './draw-init.ts'
import { withPools } from './draw-pools.ts'
import { withTestPod } from './draw-test-pod.ts'
import type { App, BadChange, LifeEvent, Run, Story, Symptom } from './story.ts'

const SECONDS_PER_NODE = 130
const LONG_AGO = -1_500
const OVER_A_DAY = 92_000
/** Each try of an advice costs as much as two stories. */
const ADVICE_SHARE = 0.125

interface Stage extends Dice {
  readonly nodes: number
  /** In a dense story, the change and all events hit the first app, and no budget stops a drain first. */
  readonly isDense: boolean
  node(): string
}

export function storyOf(seed: number, number: number): Story {
  const dice = diceOf(seed, number)
  const { pick, chance } = dice
  const layout = diceOf(seed, number, 1)
  const usesInit = layout.chance(0.5)
  const few = pick(3, 3, 4, 5, 6)
  const nodes = usesInit && layout.chance(0.12) ? layout.pick(MANY_NODES, MANY_NODES, 20) : few
  const stage = { ...dice, nodes, isDense: chance(0.5) === true, node: () => `w-${1 + dice.below(nodes)}` }
  const apps = stage.isDense ? appsOf(stage) : withNeighbors(appsOf(stage), stage)
  const pods = apps.reduce((sum, { replicas = 0, fillsNode }) => sum + (fillsNode ? 0 : replicas), 0)
  const events = Array.from({ length: pick(Number(stage.isDense), 1, 1, 2, 2, 3) }, () => eventOf(stage, apps))
  const story: Story = {
    nodes: nodes + apps.filter(({ fillsNode }) => fillsNode).length,
    room: chance(0.15) && Math.max(Math.ceil((pods + 1) / nodes), mostOnOneNode(apps)),
    apps,
    hasLonghorn: apps.some(({ volume }) => volume === 'ReadWriteOnce') ? chance(0.6) : undefined,
    bad: chance(0.5) && badChangeOf(stage, apps),
    life: [...events, ...interruptionsOf(stage)],
    atOnce: nodes > 3 ? chance(0.3) && 2 : undefined,
    spec: { stages: chance(0.15) && [{ nodes: 1, soak: '5m' }], drain: chance(0.4) && { startFirst: 'auto' } },
    runs: runsOf(stage),
    hasToll: true,
    triesAdvice: diceOf(seed, number, 2).chance(ADVICE_SHARE),
  }
  const eventful = chance(0.25) ? withIncident(story, dice) : story
  const tested = chance(0.2) ? withTestPod(eventful, dice) : eventful
  const pooled = chance(0.3) ? withPools(tested, dice) : tested
  return JSON.parse(JSON.stringify(usesInit ? withInit(pooled, layout) : pooled))
}

function appsOf({ pick, chance, node, isDense }: Stage): App[] {
  const app = (name: string, replicas: number, more: Partial<App> = {}): App => {
    const budget = isDense ? undefined : chance(0.35)
    return { name, replicas, start: pick(0, 5, 5, 15, 40, 90), stop: pick(1, 5, 30), budget, ...more }
  }
  const web = app('web', pick(2, 3, 4, 6, 8))
  const db = chance(0.4)
    ? app('db', 1, { kind: 'StatefulSet', pinnedTo: chance(0.7) && node(), volume: 'ReadWriteOnce' })
    : app('db', pick(2, 3, 3), { kind: 'StatefulSet' })
  const agent: App = { name: 'agent', kind: 'DaemonSet', start: pick(0, 5, 15), isCritical: chance(0.4) }
  if (isDense) return [pick(web, web, web, web, db, agent), app('other', 2)]
  const on = Array.from({ length: pick(1, 2, 2, 3, 3, 3, 3, 3) }, node)
  const roles = {
    primary: pick(1, on.length),
    roleLabel: on.length > 1 ? chance(0.3) && 'example.com/duty' : undefined,
  }
  return [
    web,
    app('api', pick(1, 2, 3), { needs: chance(0.3) && 'web' }),
    chance(0.5) && db,
    chance(0.25) && app('pg', on.length, { kind: 'CloudNativePG', on, budget: undefined, ...roles }),
    chance(0.2) && app('wiki', 1, { volume: 'ReadWriteMany' }),
    chance(0.6) && { ...agent, crashesInBoot: chance(0.3) },
  ].filter((one) => one !== undefined)
}

/** Lets apps depend on each other, and on one node. A pod that fills its node gets a further one. */
function withNeighbors(apps: readonly App[], { chance, pick, node, nodes }: Stage): App[] {
  const [hasWebhook, pinnedTo] = [chance(apps.some(({ name }) => name === 'wiki') ? 0.5 : 0.1), chance(0.5) && node()]
  const db = apps.find(({ name }) => name === 'db')
  const uses = { app: 'db', symptom: pick('unready', 'unready', 'crash') }
  // Several slow clients share the node of a database that cannot move.
  const slow = db?.pinnedTo && { replicas: pick(6, 8), start: pick(15, 40, 90), budget: chance(0.7) }
  const web = db && chance(slow ? 0.8 : 0.25) && { uses, ...slow }
  const habits: Record<string, Partial<App> | undefined> = { web, wiki: { pinnedTo } }
  const further: (App | undefined)[] = [
    hasWebhook && { name: 'policy', replicas: pick(1, 1, 2), start: pick(5, 15), isWebhook: true, pinnedTo },
    chance(0.1) && { name: 'bot', replicas: 1, start: 0, lock: 10 },
    chance(0.15) && { name: 'large', kind: 'StatefulSet', replicas: 1, fillsNode: true, pinnedTo: `w-${nodes + 1}` },
  ]
  return [...apps.map((app) => ({ ...app, ...habits[app.name] })), ...further.filter((one) => one !== undefined)]
}

function mostOnOneNode(apps: readonly App[]): number {
  const places = apps.flatMap(({ on, pinnedTo, replicas }) => on ?? (pinnedTo ? Array(replicas).fill(pinnedTo) : []))
  return Math.max(0, ...places.map((node) => places.filter((one) => one === node).length))
}

function badChangeOf(stage: Stage, apps: readonly App[]): BadChange {
  const on = stage.chance(0.4) && stage.node()
  if (stage.chance(0.1)) return { symptom: 'stuck', on }
  if (apps.some(({ needs }) => needs) && stage.chance(0.3)) return { symptom: 'cut off', on }
  return { app: victimOf(stage, apps), symptom: symptomOf(stage), on }
}

function eventOf(stage: Stage, apps: readonly App[]): LifeEvent {
  const { pick, chance, node } = stage
  const [app, symptom, at] = [victimOf(stage, apps), symptomOf(stage), momentOf(stage)]
  const harmless = pick<LifeEvent>(
    { what: 'deploy' },
    { what: pick('deploy', 'restart', 'restart') },
    { what: 'scale', by: pick(-2, -1, 1, 2, 4) },
    pick<LifeEvent>({ what: 'one crash' }, { what: 'flapping' }, { what: 'pod fails', symptom, lasts: pick(15, 60) }),
  )
  const lasting = pick<LifeEvent>(
    { what: 'pod fails' },
    { what: 'deploy', symptom },
    { what: 'deploy', symptom },
    { what: 'broken place', on: node(), symptom },
    pick<LifeEvent>({ what: 'restart', symptom }, { what: 'outage', symptom }, { what: 'node dies', on: 'spot' }),
  )
  return chance(0.58) ? { ...harmless, app, at } : { ...lasting, app, at: chance(0.4) ? LONG_AGO : at }
}

function interruptionsOf({ chance, pick, below, nodes }: Stage): LifeEvent[] {
  const all = [chance(0.08) && pick('cancel', 'cancel now'), chance(0.2) && ('worker dies' as const)]
  return all.flatMap((what) => (what ? { what, at: 1 + below(nodes * SECONDS_PER_NODE) } : []))
}

function runsOf({ chance, pick }: Stage): Run[] {
  const pause = chance(0.4) && OVER_A_DAY
  const first: Run[] = chance(0.25) ? [{ spec: { limit: 1 } }, { onlyAfter: 'done', pause }] : [{}]
  const next = pick<Run | null>(null, null, {}, { first: 'restart' }, { first: 'repair' }, { spec: { undo: true } })
  return next === null ? first : [...first, { onlyAfter: 'stop', pause, ...next }]
}

function victimOf({ isDense, pick }: Stage, apps: readonly App[]): string | undefined {
  return (isDense ? apps[0] : pick(apps[0], ...apps))?.name
}

function symptomOf({ pick }: Stage): Symptom {
  return pick<Symptom>('crash', 'crash', 'unready', 'unready', 10, 120)
}

function momentOf({ below, nodes }: Stage): number {
  return below(nodes * SECONDS_PER_NODE) - 60
}
