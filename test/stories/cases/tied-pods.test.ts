import { expect, it } from 'vitest'
import { play } from '../case.ts'
import type { App, Story } from '../story.ts'

const spec = { drain: { startFirst: 'auto' } }
const DB: App = { name: 'db', kind: 'StatefulSet', volume: 'ReadWriteOnce', pinnedTo: 'w-2', stop: 30 }
const WIKI: App = { name: 'wiki', volume: 'ReadWriteOnce', pinnedTo: 'w-1', stop: 5 }
const POLICY: App = { name: 'policy', isWebhook: true, pinnedTo: 'w-1' }

it.each<[string, Partial<App>]>([
  ['have a budget', { replicas: 6, budget: true }],
  ['have no budget', { replicas: 6, start: 90 }],
  ['have a budget, and need the node too', { replicas: 3, budget: true, apart: true }],
  ['have a budget, and try in vain to start first', { budget: true, pinnedTo: 'w-2' }],
  ['are critical', { replicas: 6, isCritical: true }],
  ['are critical, and start first', { on: ['w-2'], isCritical: true }],
])('keeps a tied database on Longhorn until its clients have left, if they %s', async (_, more) => {
  const web: App = { name: 'web', start: 45, uses: { app: 'db', symptom: 'unready' }, ...more }

  const [end] = await play({ hasLonghorn: true, apps: [DB, web], spec })

  expect(end).toMatchObject({ type: 'done', wrongs: [] })
  const leftAt = (name: string) => Number(end?.moves.findLast(({ from, app }) => from === 'w-2' && app === name)?.at)
  expect(leftAt('db')).toBeGreaterThanOrEqual(leftAt('web'))
})

it('takes no tied pod down if a new pod of its neighbor fails on the changed node', async () => {
  const ends = await play({
    nodes: 2,
    apps: [DB, { name: 'web', on: ['w-2'] }],
    bad: { symptom: 'unready', app: 'web' },
  })

  expect(ends).toMatchObject([{ type: 'WorkloadsUnhealthy', stopped: ['w-1'], fewest: { db: 1 } }])
})

it('takes no tied pod down while a broken webhook refuses the stop of a writer', async () => {
  const ends = await play({
    apps: [POLICY, WIKI, { name: 'other', pinnedTo: 'w-1' }],
    life: [{ what: 'outage', app: 'policy', at: -1_000 }],
  })

  const said = expect.stringContaining('scale Deployment default/wiki to 0')
  expect(ends).toMatchObject([{ type: 'DrainBlocked', said, fewest: { wiki: 1, other: 1 } }])
})

it.each([undefined, true] as const)(
  'takes no tied pod down while a last working pod blocks the drain; tied too: %s',
  async (apart) => {
    const ends = await play({
      hasLonghorn: true,
      hasNoControl: true,
      apps: [
        { name: 'pair', kind: 'StatefulSet', on: ['w-3', 'w-2'], ...(apart && { apart, onlyOn: ['w-2', 'w-3'] }) },
        { ...WIKI, pinnedTo: 'w-3' },
      ],
      life: [{ what: 'broken place', symptom: 'crash', at: 20 }],
      spec,
    })

    expect(ends).toMatchObject([{ type: 'DrainBlocked', fewest: { wiki: 1 } }])
  },
)

it.each<[string, Story]>([
  ['is pinned', { apps: [POLICY, WIKI] }],
  ['is less critical than the writer', { apps: [POLICY, { ...WIKI, isCritical: true }] }],
  ['has a budget, beside Longhorn', { apps: [{ ...POLICY, budget: true }, WIKI], hasLonghorn: true }],
  ['has three pods', { apps: [{ ...POLICY, replicas: 3 }, WIKI] }],
  ['is on the only node', { nodes: 1, apps: [POLICY, WIKI], spec }],
  ['goes without an order', { apps: [POLICY, WIKI], spec: { drain: { order: 'together' } } }],
  ['is critical, beside Longhorn', { apps: [{ ...POLICY, isCritical: true }, WIKI], hasLonghorn: true }],
  [
    'has no room elsewhere',
    {
      room: 2,
      apps: [{ name: 'policy', isWebhook: true, on: ['w-1'] }, WIKI, { name: 'web', on: ['w-2', 'w-2', 'w-3', 'w-3'] }],
      spec,
    },
  ],
])('stops a writer before it evicts a webhook that %s', async (_, story) => {
  expect(await play(story)).toMatchObject([{ type: 'done', wrongs: [] }])
})
