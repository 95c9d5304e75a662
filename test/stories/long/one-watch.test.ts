// Each symptom meets each job. The watch does not know the job, so all of them end alike. A new symptom is one row.

import { describe, expect, it } from 'vitest'
import { play } from '../case.ts'
import { playDrains } from '../drain/case.ts'
import { checkedLoopOver, loopOver, MOVE, newPool } from '../drain/story.ts'
import { DNS } from '../draw-test-pod.ts'
import { PATCHED } from '../sizes.ts'
import type { App, BadChange, End, Story } from '../story.ts'

type Told = Pick<End, 'type' | 'said' | 'downSeconds' | 'fewest'> & { readonly isUp: boolean }
type Fault = Pick<Story, 'apps' | 'bad' | 'life'>

const SAME_SECONDS = 60
const LOOP = ['w-1', 'w-2', 'w-3']
const DB: App = { name: 'db', kind: 'StatefulSet', volume: 'ReadWriteOnce', on: ['w-2'] }
const WEB: App = { name: 'web', on: ['w-2'] }
const shop = (more: Partial<App>): App => ({ name: 'shop', on: ['w-4'], ...more })

/** The first app leaves w-2 for the node that has the fault. */
function clusterWith({ apps: [first, ...others], ...fault }: Fault, prefers: string) {
  const apps = [{ ...first, prefers } as App, ...others, { ...DNS, on: ['w-3', 'w-4'] }]
  return { ...fault, apps, nodes: 4, network: { isBlind: true }, hasNoControl: true, isExact: true } as const
}

async function ofRollout(story: Story): Promise<Told> {
  const [end] = (await play({ ...story, spec: { verify: { testPod: false }, ...story.spec } })) as [End]
  return { ...end, isUp: Object.values(end.ready).every((pods) => pods > 0) }
}

async function ofDrains(story: Parameters<typeof playDrains>[0]): Promise<Told> {
  const ends = await playDrains(story)
  const end = ends.at(-1) ?? ends[0]
  // In a loop, the second drain meets the fault.
  const { downSeconds } = ends.filter(({ uncordon }) => uncordon === undefined)[1] ?? end
  return { ...end, downSeconds, isUp: Object.values(end.places).every((nodes) => nodes.length > 0) }
}

const JOBS: Record<string, (fault: Fault) => Promise<Told>> = {
  resize: (fault) => ofRollout(clusterWith(fault, 'w-1')),
  replacement: (fault) => ofRollout({ ...clusterWith(fault, 'n-1'), isGroup: true }),
  patch: (fault) =>
    ofRollout({ ...clusterWith(fault, 'w-1'), bad: fault.bad && { ...fault.bad, size: PATCHED }, isPatch: true }),
  move: (fault) =>
    ofDrains({
      ...clusterWith(fault, 'n-1'),
      added: newPool(2),
      steps: [{ do: 'drain', asked: MOVE, spec: { verify: { testPod: false } } }],
    }),
  drain: (fault) =>
    ofDrains({ ...clusterWith(fault, 'n-1'), added: newPool(1), steps: [{ do: 'drain', asked: { names: ['w-2'] } }] }),
  loop: (fault) => ofDrains({ ...clusterWith(fault, 'w-1'), steps: loopOver(LOOP) }),
  'loop with noderoll uncordon': (fault) =>
    ofDrains({ ...clusterWith(fault, 'w-1'), steps: checkedLoopOver(LOOP, { verify: { testPod: false } }) }),
}

const ofDb = (symptom: BadChange['symptom'], ...clients: App[]): Fault => ({
  apps: [DB, ...clients],
  bad: { app: 'db', symptom },
})
const outside = (lasts: number): Fault => ({
  apps: [{ ...DB, start: 60 }, shop({})],
  life: [{ what: 'outage', app: 'shop', after: 'w-2 is cordoned', at: 10, lasts }],
})

/** The symptom, the app that it hits, how long that app is down at most, and whether the job stops. */
const SYMPTOMS: [string, Fault, string, number, 'stops' | 'done' | 'stays down'][] = [
  ['a database crashes', ofDb('crash'), 'db', 260, 'stops'],
  ['a database gets no image', ofDb('no image'), 'db', 260, 'stops'],
  ['a disk does not attach', { apps: [DB], bad: { symptom: 'no disks' } }, 'db', 260, 'stops'],
  ['a database never gets Ready', ofDb('unready'), 'db', 680, 'stays down'],
  [
    'a database fails its client',
    ofDb('fails clients', shop({ uses: { app: 'db', symptom: 'unready' } })),
    'shop',
    260,
    'stays down',
  ],
  [
    'a node drops connections',
    { apps: [DB, shop({ needs: 'db' })], bad: { symptom: 'cut off' } },
    'shop',
    260,
    'stays down',
  ],
  ['a successor crashes', { apps: [WEB], bad: { app: 'web', symptom: 'crash' } }, 'web', 0, 'stops'],
  ['a successor gets no image', { apps: [WEB], bad: { app: 'web', symptom: 'no image' } }, 'web', 0, 'stops'],
  ['another app stays down', outside(3_600), 'shop', 260, 'stays down'],
  ['another app is down for two minutes', outside(120), 'shop', 140, 'done'],
  ['a database needs eight minutes to start', { apps: [{ ...DB, start: 480 }] }, 'db', Infinity, 'done'],
]

describe.each(SYMPTOMS)('%s', (_, fault, app, mostSeconds, end) => {
  it('ends in the same way in each job', async () => {
    const told: Record<string, Told> = {}
    for (const [job, run] of Object.entries(JOBS)) told[job] = await run(fault)
    const byJob = <T>(of: (one: Told) => T): Record<string, T> =>
      Object.fromEntries(Object.entries(told).map(([job, one]) => [job, of(one)]))

    // A move has its soak.
    expect(byJob(({ type }) => type.replace('SoakFailed', 'WorkloadsUnhealthy'))).toEqual(
      byJob(() => (end === 'done' ? 'done' : 'WorkloadsUnhealthy')),
    )
    expect(byJob(({ isUp }) => isUp)).toEqual(byJob(() => end !== 'stays down'))
    expect(byJob(({ said }) => said.includes(`default/${app}`) || end === 'done')).toEqual(byJob(() => true))
    const down = byJob(({ downSeconds }) => Math.round(downSeconds[app] ?? 0))
    const [least, most] = [Math.min(...Object.values(down)), Math.max(...Object.values(down))]
    expect(most, JSON.stringify(down)).toBeLessThanOrEqual(Math.min(mostSeconds, least + SAME_SECONDS))
  })
})

it.each(Object.entries(JOBS))('a %s takes no further member of a store while one is missing', async (_, run) => {
  const store: App = { name: 'store', kind: 'StatefulSet', on: ['w-2', 'w-3', 'w-4'], quorum: true }
  const end = await run({ apps: [store], life: [{ what: 'broken place', at: -60 }] })

  expect(end).toMatchObject({ type: 'DrainBlocked', fewest: { store: 2 } })
})
