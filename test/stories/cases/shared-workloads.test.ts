import { expect, it } from 'vitest'
import { play } from '../case.ts'
import type { App, End, Story } from '../story.ts'

const NODES = Array.from({ length: 10 }, (_, at) => `w-${at + 1}`)
const WEB: App = { name: 'web', on: NODES, budget: true, start: 20 }
const API: App = { ...WEB, name: 'api', budget: undefined, on: [...NODES, ...NODES] }

/** Each machine is off for longer than `drain.timeout`, so no drain can wait for another node. */
function storyOf(apps: readonly App[], more: Partial<Story> = {}): Story {
  const spec = { slowStart: true, drain: { timeout: '5m' }, ...more.spec }
  return { nodes: NODES.length, atOnce: 4, machineSeconds: 420, apps, ...more, spec }
}

/** The most nodes that were cordoned when the third machine stopped. */
const besideThird = (end: End | undefined): number | undefined => end?.cordonedAtStops[2]

it.each<[string, App[], number]>([
  ['a PDB of one pod', [WEB], 9],
  ['only the default limit', [API], 15],
  ['an anti-affinity that leaves nodes free', [{ ...WEB, on: NODES.slice(0, 5), apart: true }], 4],
  ['a spread over the nodes', [{ ...WEB, spread: 'host', honorsTaints: true }], 9],
  ['a DaemonSet beside it', [WEB, { name: 'agent', kind: 'DaemonSet' }], 9],
  ['a store on two later nodes beside it', [WEB, { ...WEB, name: 'db', kind: 'StatefulSet', on: ['w-9', 'w-10'] }], 9],
])('begins two nodes alone, and then four that share a workload with %s', async (_, apps, fewest) => {
  const [end] = await play(storyOf(apps))

  expect([end?.type, end?.cordonedAtStops.slice(0, 3)]).toEqual(['done', [1, 1, 4]])
  expect(end?.fewest[apps[0]?.name ?? '']).toBeGreaterThanOrEqual(fewest)
})

it.each<[string, Story]>([
  ['an anti-affinity leaves no node free', storyOf([{ ...WEB, apart: true }])],
  ['it leaves one node free', storyOf([{ ...WEB, on: NODES.slice(1), apart: true }])],
  ['a StatefulSet has one member on each node', storyOf([{ ...WEB, kind: 'StatefulSet', apart: true }])],
  ['the cluster is full', storyOf([WEB], { room: 1 })],
  ['the cluster has room for the pods of one node', storyOf([WEB, { ...API, on: NODES.slice(2) }], { room: 2 })],
  [
    'two such workloads could wait for each other',
    storyOf([WEB, { ...WEB, name: 'api' }].map((app) => ({ ...app, apart: true }))),
  ],
])('lets no drain wait for the machine of another node if %s', async (_, story) => {
  const [end] = await play(story)

  expect(end?.type).toBe('done')
  expect(besideThird(end)).toBeLessThan(4)
})

it('lets no drain time out while the others move the pods of a slow workload', async () => {
  const on = Array.from({ length: 20 }, (_, at) => `w-${at + 1}`)
  const [end] = await play(storyOf([{ ...WEB, on, start: 100 }], { nodes: 20, atOnce: 7, machineSeconds: 30 }))

  expect([end?.type, end?.fewest.web]).toEqual(['done', 19])
})

it('waits for the machine of another node if new pods take the room after the choice', async () => {
  const apps: App[] = [
    { ...WEB, on: NODES.slice(0, 6), apart: true },
    { name: 'batch', on: ['w-10'] },
  ]
  const [end] = await play(
    storyOf(apps, { room: 2, life: [{ what: 'scale', app: 'batch', by: 9, after: 'w-5 is cordoned' }] }),
  )

  expect([end?.type, besideThird(end), end?.fewest.web]).toEqual(['done', 4, 5])
})

it('takes about as many rounds as its plan expects', async () => {
  const [end] = await play(storyOf([{ ...WEB, start: 5 }], { machineSeconds: 270, runs: [{ plansFirst: true }] }))

  expect(end?.planBefore?.expectedSeconds).toBe(4 * 300)
  expect((end?.seconds ?? 0) / 300).toBeCloseTo(4, 0)
})
