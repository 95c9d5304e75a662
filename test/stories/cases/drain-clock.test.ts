import { expect, it } from 'vitest'
import { play } from '../case.ts'
import { playDrains } from '../drain/case.ts'
import type { DrainEnd } from '../drain/story.ts'
import type { App, LifeEvent } from '../story.ts'
import { saying } from './words.ts'

const TIMEOUT_SECONDS = 900

/** As with virtual machines that migrate in turn: one pod is gone after each two minutes. */
const IN_TURN: App[] = Array.from({ length: 12 }, (_, at) => ({
  name: `vm${at}`,
  on: ['w-1', 'w-2'],
  stop: 120 * (at + 1),
}))
const LONG_GRACE = { drain: { gracePeriod: 3_600 } }

async function drain(apps: App[], spec: object = {}, life: LifeEvent[] = []): Promise<DrainEnd> {
  const steps = [{ do: 'drain', asked: { names: ['w-1'] }, spec }] as const
  return (await playDrains({ apps, life, steps, hasNoControl: true }))[0]
}

it.each<[string, LifeEvent[]]>([
  ['one worker', []],
  ['a worker that dies after the first time limit', [{ what: 'worker dies', at: 910 }]],
])('a drain goes on while pods keep leaving, with %s', async (_, life) => {
  const end = await drain(IN_TURN, LONG_GRACE, life)

  expect(end.type).toBe('done')
  expect(end.seconds).toBeGreaterThan(1_440)
})

it('so does the drain of a resize that checks no workloads', async () => {
  const spec = { ...LONG_GRACE, nodes: ['w-1'], workloads: { recovery: 'ignore' } }

  expect(await play({ apps: IN_TURN, spec })).toMatchObject([{ type: 'done', changed: ['w-1'] }])
})

it('a time limit that the user has given to a drain is final', async () => {
  const end = await drain(IN_TURN, { drain: { ...LONG_GRACE.drain, timeout: '15m' } })

  expect(end.type).toBe('DrainBlocked')
  expect(end.seconds).toBeLessThan(TIMEOUT_SECONDS + 60)
})

it('a drain gives up one time limit after its last pod has left, and still knows why', async () => {
  const blocked: App = { name: 'api', on: ['w-1', 'w-2', 'w-2'], budget: true }

  const end = await drain([...IN_TURN.slice(0, 2), blocked], LONG_GRACE, [
    { what: 'pod fails', app: 'api', on: 'w-2', at: -1_500 },
  ])

  expect(end).toMatchObject({ type: 'DrainBlocked', said: saying(/budget default\/api waits because/) })
  expect(end.seconds).toBeGreaterThan(240 + TIMEOUT_SECONDS)
  expect(end.seconds).toBeLessThan(300 + TIMEOUT_SECONDS)
})

it('a crash loop renews the time limit only once', async () => {
  const api: App = { name: 'api', on: ['w-1', 'w-2', 'w-2', 'w-3'], budget: true }

  const end = await drain([api], {}, [
    { what: 'pod fails', on: 'w-3', at: -1_500 },
    { what: 'pod fails', on: 'w-2', symptom: 20, at: -1_500 },
  ])

  expect(end.type).toBe('DrainBlocked')
  expect(end.seconds).toBeLessThan(2 * TIMEOUT_SECONDS)
})

it.each(['Deployment', 'StatefulSet'] as const)(
  'the first advice is more time if the pod of a %s uses its grace period',
  async (kind) => {
    const apps: App[] = [{ name: 'worker', kind, on: ['w-1', 'w-2', 'w-1'], stop: 1_500 }]

    const end = await drain(apps, LONG_GRACE)

    expect(end.type).toBe('DrainBlocked')
    expect(end.result?.remedies?.[0]).toMatchObject({ kind: 'wait', spec: { drain: { timeout: '4500s' } } })
    expect((await drain(apps, { drain: { ...LONG_GRACE.drain, timeout: '4500s' } })).type).toBe('done')
  },
)
