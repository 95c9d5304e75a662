import { expect, it } from 'vitest'
import { play } from '../case.ts'
import { ALL, CANARY, REBOOT, saying, UNHEALTHY } from './words.ts'

it('stops with all nodes in service if a critical DaemonSet begins to fail on all of them', async () => {
  const ends = await play({
    apps: [{ name: 'logs', kind: 'DaemonSet', isCritical: true }],
    life: [{ what: 'outage', after: 'w-1 stops' }],
    spec: REBOOT,
  })

  expect(ends).toMatchObject([
    { type: UNHEALTHY, said: saying(/may not be the cause/), stopped: ['w-1'], cordoned: [] },
  ])
})

it('stops in a soak if an application newly fails everywhere, and says so', async () => {
  const ends = await play({
    apps: [{ name: 'web', replicas: 3, apart: true }],
    life: [{ what: 'outage', after: 'w-1 returns', at: 120 }],
    spec: CANARY,
  })

  const said = saying(/0 of 3.*may not be the cause.*DNS/)
  expect(ends).toMatchObject([{ type: 'SoakFailed', said, changed: ['w-1'], cordoned: [] }])
})

it.each(['relax', 'accept'] as const)('stops in an unrelated outage, and the remedy "%s" works', async (follows) => {
  const ends = await play({
    apps: [{ name: 'mail', pinnedTo: 'w-3' }],
    life: [{ what: 'outage', after: 'w-1 stops' }],
    runs: [{}, { follows }],
  })

  expect(ends).toMatchObject([{ type: UNHEALTHY }, { type: 'done', changed: ALL }])
})

it('finishes beside outages that overlap for longer than the time limit', async () => {
  const [end] = await play({
    nodes: 2,
    apps: [
      { name: 'a', pinnedTo: 'w-2' },
      { name: 'b', pinnedTo: 'w-2' },
    ],
    life: [
      { what: 'outage', app: 'a', after: 'w-1 returns', lasts: 390 },
      { what: 'outage', app: 'b', after: 'w-1 returns', at: 330, lasts: 390 },
    ],
    // Without a way back, each outage gets the whole time.
    spec: { limit: 1, workloads: { moveBack: false } },
  })

  expect(end).toMatchObject({ type: 'done', fewest: { a: 0, b: 0 }, ready: { a: 1, b: 1 } })
})

it.each([
  ['none of the clients', ['w-3', 'w-4']],
  ['one of the clients', ['w-1', 'w-3', 'w-4']],
])('stops a change that cuts a database off, after noderoll has evicted %s', async (_, on) => {
  const [end] = await play({
    nodes: 4,
    apps: [
      { name: 'db', kind: 'StatefulSet', on: ['w-2'], onlyOn: ['w-1', 'w-2'] },
      { name: 'shop', on, onlyOn: on, needs: 'db' },
    ],
    bad: { symptom: 'cut off' },
    spec: { slowStart: true },
  })

  expect(end).toMatchObject({ type: UNHEALTHY, said: saying(/shop/), ready: { db: 1, shop: 0 } })
  expect(end?.changed.length).toBeLessThanOrEqual(2)
})

it.each([
  ['one pod on a changed node', ['w-1'], { type: UNHEALTHY, said: saying(/web.*7 of 8.*w-1/) }],
  ['one pod on an unchanged node', ['w-4'], { type: 'done', ready: { web: 8 }, fewest: { web: 6 } }],
  ['three pods on unchanged nodes', ['w-4', 'w-5', 'w-6'], { type: UNHEALTHY, said: saying(/web.*5 of 8/) }],
])('the example of the manual: of eight replicas, %s crash', async (_, nodes, end) => {
  const ends = await play({
    nodes: 6,
    apps: [{ name: 'web', on: ['w-1', 'w-2', 'w-2', 'w-3', 'w-4', 'w-5', 'w-6', 'w-6'], prefers: 'w-1' }],
    life: nodes.map((on) => ({ what: 'pod fails', on, symptom: 'crash', after: 'w-2 stops' })),
  })

  expect(ends).toMatchObject([end])
})

it.each([
  ['holds up no node if the limit allows a second loss', undefined, 6, false],
  ['gets its time to heal if it uses up the limit', { maxUnavailable: 1 }, 6, true],
])('a crashing pod of eight on an unchanged node %s', async (_, workloads, web, waits) => {
  const [end] = await play({
    nodes: 4,
    apps: [{ name: 'web', replicas: 8 }],
    life: [{ what: 'pod fails', on: 'w-4', symptom: 'crash', after: 'w-1 stops', at: 30 }],
    spec: { workloads },
  })

  expect(end).toMatchObject({ type: 'done', fewest: { web }, ready: { web: 8 } })
  expect(Number(end?.seconds) > 600).toBe(waits)
})
