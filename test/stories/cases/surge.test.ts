import { describe, expect, it } from 'vitest'
import { play } from '../case.ts'
import { playDrains } from '../drain/case.ts'
import { type Asked, type DrainEnd, type DrainStep, type DrainStory, MOVE, newPool } from '../drain/story.ts'
import type { App, LifeEvent } from '../story.ts'
import { saying } from './words.ts'

const RACK = ['w-1', 'w-2', 'w-3', 'w-4']
/** A new pod is Ready after 15 s. */
const WEB: App = { name: 'web', on: RACK, start: 12 }
const drain = (asked: Asked, spec: object = {}): DrainStep => ({ do: 'drain', asked, spec })
const OFF_RACK = saying(/^(w-[5-8]|n-)/)

async function drainRack(app: Partial<App>, fields: Partial<DrainStory> = {}): Promise<DrainEnd> {
  const story = { nodes: 8, apps: [{ ...WEB, ...app }], steps: [drain({ names: RACK })], hasNoControl: true } as const
  return (await playDrains({ ...story, isExact: true, ...fields }))[0]
}

function surging({ plan }: Pick<DrainEnd, 'plan'>): string[] {
  return plan?.findings.flatMap(({ code, subject }) => (code === 'surge' ? subject : [])) ?? []
}

describe('the drain of a rack', () => {
  it.each<[string, Partial<App>, number, number]>([
    ['no PDB', {}, 3, 5],
    ['a PDB with maxUnavailable', { budget: true }, 3, 5],
    ['a PDB with minAvailable', { minAvailable: 3 }, 3, 5],
    ['all pods on one node', { on: Array(4).fill('w-1') }, 3, 5],
    ['a larger surge', { maxSurge: 2 }, 3, 6],
    ['a surge of all pods', { maxSurge: 4 }, 3, 6],
  ])('saves a round for a Deployment with %s', async (_, app, fewest, most) => {
    const end = await drainRack(app)

    expect(end).toMatchObject({ type: 'done', fewest: { web: fewest }, most: { web: most } })
    expect(end.places.web).toEqual(Array(4).fill(OFF_RACK))
    expect(end.seconds).toBeLessThan(100)
    expect(surging(end)).toEqual(['Deployment default/web'])
  })

  it.each<[string, Partial<App>, Partial<DrainStory>]>([
    ['maxSurge 0', { maxSurge: 0 }, {}],
    ['the strategy Recreate', { isRecreated: true }, {}],
    ['a StatefulSet', { kind: 'StatefulSet' }, {}],
    ['a limit that lets its pods on the rack go together', { on: ['w-1', 'w-5', 'w-6', 'w-7'] }, {}],
    ['drain.runOnce', {}, { steps: [drain({ names: RACK }, { drain: { runOnce: ['default/web'] } })] }],
    ['an empty drain.startFirst', {}, { steps: [drain({ names: RACK }, { drain: { startFirst: [] } })] }],
  ])('starts no extra pod with %s', async (_, app, fields) => {
    const end = await drainRack(app, fields)

    expect(end).toMatchObject({ type: 'done', said: '', fewest: { web: 3 }, most: { web: 4 } })
    expect(surging(end)).toEqual([])
  })

  it.each([3, 4].flatMap((replicas) => [10, 40, 55].map((seconds) => [replicas, seconds])))(
    'keeps a Deployment with %i replicas up if they crash %i s after their start',
    async (replicas, symptom) => {
      const end = await drainRack({ on: RACK.slice(0, replicas) }, { nodes: 4, added: newPool(4), bad: { symptom } })

      expect(end.fewest.web).toBeGreaterThan(0)
    },
  )

  it.each<[string, LifeEvent[], number]>([
    ['the worker dies', [2, 20, 47, 70].map((at) => ({ what: 'worker dies', at })), 4],
    ['the Deployment grows', [{ what: 'scale', by: 3, at: 10 }], 7],
    ['it shrinks', [{ what: 'scale', by: -3, at: 10 }], 1],
    ['it is updated', [{ what: 'deploy', at: 10 }], 4],
  ])('leaves no detached pod if %s', async (_, life, replicas) => {
    const end = await drainRack({}, { life })

    expect(end).toMatchObject({ type: 'done', cordoned: RACK, marked: [] })
    expect(end.places.web?.length).toBeGreaterThanOrEqual(replicas)
    expect(end.places.web).not.toContainEqual(saying(/w-[1-4]/))
    expect(end.fewest.web).toBeGreaterThanOrEqual(Math.min(3, replicas))
  })

  it.each([10, 30, 50, 70])('has the size of the Deployment again after a cancel at %i s', async (at) => {
    const steps = [drain({ names: RACK }), { do: 'look' } as const]

    const [end, later] = await playDrains({ nodes: 8, apps: [WEB], life: [{ what: 'cancel now', at }], steps })

    expect(end).toMatchObject({ type: 'cancelled', fewest: { web: 3 } })
    expect(later?.places.web).toHaveLength(4)
  })

  it('returns the label if a successor gets no place, and keeps the pace', async () => {
    const end = await drainRack({ quota: 4 })

    expect(end).toMatchObject({ type: 'done', handedBack: ['web'], fewest: { web: 3 } })
    expect(end.places.web).toEqual(Array(4).fill(OFF_RACK))
  })

  it('returns it too if a new pod finds no node', async () => {
    const life: LifeEvent[] = [
      { what: 'scale', by: 3, at: 5 },
      { what: 'scale', by: -3, at: 60 },
    ]

    const end = await drainRack({ start: 100 }, { room: 1, life })

    expect(end).toMatchObject({ type: 'done', handedBack: ['web'], fewest: { web: 3 } })
  })
})

describe('a PDB that needs all pods', () => {
  const ALL: App = { name: 'web', on: ['w-1', 'w-2'], minAvailable: 2 }
  const KEPT = { type: 'done', fewest: { web: 2 } }

  it.each<[string, DrainStep]>([
    ['the drain of one node', drain({ names: ['w-1'] })],
    ['that of both', drain({ names: ['w-1', 'w-2'] })],
    ['that of both in turn', drain({ names: ['w-1', 'w-2'] }, { overrideMaxUnavailable: 1 })],
    [
      'that of both, if it is skipped',
      drain({ names: ['w-1', 'w-2'] }, { workloads: { skip: [{ namespace: 'default' }] } }),
    ],
    ['a move', drain(MOVE)],
  ])('keeps them in %s', async (_, step) => {
    const [end] = await playDrains({ apps: [ALL], added: newPool(1), network: {}, steps: [step] })

    expect(end).toMatchObject({ ...KEPT, most: { web: 3 } })
    expect(surging(end)).toEqual(['Deployment default/web'])
  })

  it.each([{}, { workloads: { recovery: 'ignore' } }, { overrideMaxUnavailable: 2 }])(
    'keeps them in a resize with %j',
    async (spec) => {
      expect(await play({ nodes: 4, apps: [ALL], spec })).toMatchObject([KEPT])
    },
  )

  it('refuses a resize without the permission to patch pods, and names the role', async () => {
    const [end] = await play({ apps: [ALL], mayNotPatchPods: true })

    expect(end).toMatchObject({ type: 'SettingsRefused', said: saying(/first: grant the role noderoll-start-first/) })
  })

  it('keeps them if the successor crashes', async () => {
    const story = { nodes: 2, apps: [ALL], added: newPool(1), bad: { symptom: 'crash' } } as const

    const [end] = await playDrains({ ...story, steps: [drain({ names: ['w-1', 'w-2'] })] })

    expect(end).toMatchObject({ type: 'WorkloadsUnhealthy', fewest: { web: 2 }, places: { web: ['w-1', 'w-2'] } })
  })

  it.each<[string, Partial<DrainStory>, RegExp]>([
    ['a free node', { nodes: 2, apps: [{ ...ALL, apart: true }] }, /never allows/],
    ['a surge', { apps: [{ ...ALL, maxSurge: 0 }] }, /never allows/],
  ])('is refused without %s', async (_, fields, text) => {
    const [end] = await playDrains({ apps: [ALL], steps: [drain({ names: ['w-1'] })], hasNoControl: true, ...fields })

    expect(end).toMatchObject({ type: 'SettingsRefused', wereCordoned: [], said: saying(text) })
  })
})
