import { expect, it } from 'vitest'
import { EVICTS_FIRST, play } from '../case.ts'
import type { App, LifeEvent } from '../story.ts'
import { ALL, saying } from './words.ts'

const DB: App = { name: 'db', kind: 'StatefulSet', on: ['w-3', 'w-2'] }
/** It can move, so it is no store. */
const APP: App = { name: 'db', on: ['w-3', 'spot'] }
const HANGS: LifeEvent = { what: 'pod fails', on: 'spot', at: 20 }
const BREAKS: LifeEvent = { what: 'broken place', symptom: 'crash', at: 20 }
const DIES: LifeEvent = { what: 'node dies', on: 'spot', at: 5 }

it.each<[string, App, LifeEvent, RegExp]>([
  ['crashes', DB, BREAKS, /pod default\/db-1 /],
  ['hangs', APP, HANGS, /last working pod.*on spot is not Ready/],
  ['is lost with its node', { ...DB, on: ['w-3', 'spot'] }, DIES, /db-1 on spot/],
  ['has no node left', { name: 'db', on: ['w-3', 'spot'], onlyOn: ['w-3', 'spot'], apart: true }, DIES, /has no node/],
])('keeps the last working pod if the other one %s after the plan', async (_, app, event, broken) => {
  const [end] = await play({ apps: [app], life: [event], spec: app.apart ? {} : EVICTS_FIRST })

  expect(end).toMatchObject({ type: 'DrainBlocked', said: saying(broken), fewest: { db: 1 }, cordoned: [] })
})

it('names the kept pod in the next plan, and takes it down once the user accepts that', async () => {
  const ends = await play({
    apps: [APP],
    life: [HANGS],
    spec: EVICTS_FIRST,
    runs: [{}, {}, { follows: 'relax' }],
    hasNoControl: true,
  })

  expect(ends).toMatchObject([{ type: 'DrainBlocked' }, { type: 'DrainBlocked' }, { type: 'done', changed: ALL }])
  expect(ends[1]?.plan?.findings).toContainEqual(expect.objectContaining({ code: 'lastWorkingPod' }))
  expect(ends[1]?.plan?.findings).not.toContainEqual(expect.objectContaining({ code: 'workloadDown' }))
})

it.each<[string, App[], string, string[]]>([
  ['evicts it if the change has run a pod', [APP, { name: 'web', on: ['w-1', 'w-2'] }], 'done', ['workloadDown']],
  ['keeps it if the change may be the cause', [APP], 'DrainBlocked', ['lastWorkingPod']],
])('treats the last pod as planned after two days of rest: %s', async (_, apps, type, planned) => {
  const runs = [{}, { pause: 2 * 86_400, plansFirst: true }]

  const ends = await play({ apps, life: [HANGS], spec: EVICTS_FIRST, runs, hasNoControl: true })

  expect(ends).toMatchObject([{ type: 'DrainBlocked' }, { type }])
  expect(ends[1]?.planBefore?.findings?.flatMap(({ code }) => (code === 'testPod' ? [] : code))).toEqual(planned)
})

it('goes on as soon as the other pod has healed', async () => {
  const life: LifeEvent[] = [{ ...HANGS, lasts: 1_200 }]

  const ends = await play({ apps: [APP], life, spec: EVICTS_FIRST })

  expect(ends).toMatchObject([{ type: 'done', fewest: { db: 1 } }])
})

it('evicts the last working pod if the plan has named that outage', async () => {
  const [end] = await play({ apps: [APP], life: [{ ...HANGS, at: -1_500 }], spec: EVICTS_FIRST })

  expect(end).toMatchObject({ type: 'done', fewest: { db: 0 }, wrongs: [] })
})

it('takes the node of the broken pod first, so that its successor can stand in', async () => {
  const ends = await play({
    apps: [{ name: 'web', on: ['w-2', 'w-3'] }],
    life: [{ what: 'pod fails', on: 'w-3', at: 20 }],
  })

  expect(ends).toMatchObject([{ type: 'done', stopped: ['w-1', 'w-3', 'w-2'], fewest: { web: 1 } }])
})

it.each([undefined, { symptom: 10 }])('moves a broken pod before the working one on its node (%j)', async (bad) => {
  const life: LifeEvent[] = [{ what: 'pod fails', at: -1_500 }]

  const ends = await play({ apps: [{ name: 'web', on: ['w-3', 'w-3'], start: 0 }], life, bad })

  expect(ends).toMatchObject([{ fewest: { web: 1 } }])
})

it('finishes if all pods of a StatefulSet need the same node, as the plan says', async () => {
  const ends = await play({ apps: [{ name: 'db', kind: 'StatefulSet', replicas: 3, pinnedTo: 'w-2' }] })

  expect(ends).toMatchObject([{ type: 'done', ready: { db: 3 }, wrongs: [] }])
})
