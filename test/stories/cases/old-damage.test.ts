import { describe, expect, it } from 'vitest'
import { EVICTS_FIRST, play } from '../case.ts'
import { playDrains } from '../drain/case.ts'
import { ALL, CANARY, REBOOT, saying, UNHEALTHY } from './words.ts'

it('finishes with a critical DaemonSet that was broken before, and the plan names it', async () => {
  const [end] = await play({
    apps: [
      { name: 'logs', kind: 'DaemonSet', isCritical: true },
      { name: 'web', replicas: 3 },
    ],
    life: [{ what: 'create', symptom: 'unready', at: -1000 }],
    spec: REBOOT,
  })

  expect(end).toMatchObject({ type: 'done', stopped: ALL, cordoned: [], ready: { logs: 0, web: 3 } })
  expect(end?.plan?.findings).toContainEqual(
    expect.objectContaining({ code: 'oldDamage', subject: 'DaemonSet default/logs' }),
  )
})

it('passes a soak although the replica on the canary was broken before', async () => {
  const ends = await play({
    nodes: 4,
    apps: [{ name: 'db', on: ALL, apart: true }],
    life: [{ what: 'broken place', on: 'w-1', symptom: 'crash', at: -1000 }],
    spec: { ...CANARY, onSoakFailure: 'undo' },
  })

  expect(ends).toMatchObject([{ type: 'done', stopped: [...ALL, 'w-4'], ready: { db: 2 } }])
})

it('changes all nodes three weeks after a trial, but is not done until the outage of an application is accepted', async () => {
  const pause = 21 * 86_400
  const [, end, accepted] = await play({
    apps: [{ name: 'web', prefers: 'w-1' }],
    life: [{ what: 'outage', symptom: 'crash', after: 'run 1 ends', at: pause - 600 }],
    runs: [{ spec: { limit: 1 } }, { onlyAfter: 'done', pause }, { follows: 'accept' }],
  })

  expect(end).toMatchObject({ type: 'WorkloadsUnhealthy', changed: ALL, said: saying(/Down now: default\/web/) })
  expect(accepted?.type).toBe('done')
})

it('stops if a workload with an old broken pod grows, and its new pods crash on a changed node', async () => {
  const ends = await play({
    nodes: 2,
    apps: [{ name: 'web', on: ['w-2', 'w-2'], prefers: 'w-1' }],
    bad: { symptom: 'crash' },
    life: [
      { what: 'pod fails', symptom: 'crash', at: -1000 },
      { what: 'scale', by: 2, before: 'the last check' },
    ],
    spec: { nodes: ['w-1'] },
  })

  expect(ends).toMatchObject([{ type: UNHEALTHY, said: saying(/web has 1 of 4 pods Ready.*on w-1/) }])
})

it.each([
  ['is never Ready', {}, 'crash'],
  ['is Ready when the change opens, and moves to a changed node', {}, 60],
  ['belongs to a DaemonSet, and is Ready after the boot', { kind: 'DaemonSet', onlyOn: ['w-1'] }, 20],
] as const)('finishes beside an older crash loop whose pod %s', async (_, leaky, symptom) => {
  const ends = await play({
    nodes: 2,
    apps: [
      { name: 'leaky', ...leaky },
      { name: 'web', replicas: 2 },
    ],
    life: [{ what: 'create', symptom, at: -255 }],
    spec: { slowStart: true },
  })

  expect(ends).toMatchObject([{ type: 'done', changed: ['w-1', 'w-2'], ready: { web: 2 } }])
})

describe('a drain whose moved pod crashes, while an old failure heals', () => {
  const W1 = { do: 'drain', asked: { names: ['w-1'] } } as const
  const apps = [{ name: 'api', on: ['w-1', 'w-2', 'w-2', 'w-2'], prefers: 'w-3', start: 20 }]
  const BAD_NODE = { what: 'broken place', on: 'w-3', symptom: 'crash', at: -1000 } as const
  const healsAt = (at: number, symptom: 'crash' | 'unready' = 'unready') =>
    ({ what: 'pod fails', on: 'w-2', symptom, at: -1000, lasts: 1000 + at }) as const

  it.each([
    ['right before the eviction', healsAt(0.5)],
    ['after the eviction', healsAt(200)],
    ['at its next restart', healsAt(5, 'crash')],
  ])('stops, and so does its retry, if that happens %s', async (_, healing) => {
    const ends = await playDrains({ apps, life: [healing, BAD_NODE], steps: [W1, W1], hasNoControl: true })

    const stop = { type: UNHEALTHY, said: saying(/api crashed on w-3.*runs again on w-1/) }
    expect(ends).toMatchObject([stop, stop])
  })

  it('does not say that the pod runs again before it is Ready', async () => {
    const cancel = { what: 'cancel now', after: 'moveBack begins', at: 8 } as const

    const ends = await playDrains({ apps, life: [healsAt(30), BAD_NODE, cancel], steps: [W1, W1], hasNoControl: true })

    expect(ends).toMatchObject([{ said: saying(/still lacks pods/) }, { type: UNHEALTHY }])
  })
})

it('stops a resize whose moved pod crashes, while an old failure heals', async () => {
  const ends = await play({
    apps: [{ name: 'api', on: ['w-1', 'w-2', 'w-2', 'w-2'], prefers: 'w-3' }],
    life: [
      { what: 'pod fails', on: 'w-2', at: -1000, lasts: 1040 },
      { what: 'broken place', on: 'w-3', symptom: 'crash', at: -1000 },
    ],
    spec: { ...EVICTS_FIRST, nodes: ['w-1'] },
  })

  expect(ends).toMatchObject([{ type: UNHEALTHY, said: saying(/api.*w-3/) }])
})

it.each([10, 'unready'] as const)(
  'soon finishes the retry of a drain that has moved an old failure (%s)',
  async (symptom) => {
    const W1 = { do: 'drain', asked: { names: ['w-1'] } } as const

    const ends = await playDrains({
      apps: [{ name: 'api', on: ['w-1', 'w-2', 'w-2', 'w-2'], prefers: 'w-3', start: 20 }],
      life: [
        { what: 'pod fails', on: 'w-1', symptom, at: -1000 },
        { what: 'broken place', on: 'w-3', symptom, at: -1000 },
        { what: 'cancel now', after: 'w-1 is empty', at: 0 },
      ],
      steps: [W1, { ...W1, pause: 2 }],
      hasNoControl: true,
    })

    expect(ends.map(({ type }) => type)).toEqual(['cancelled', 'done'])
    expect(ends[1]?.seconds).toBeLessThan(60)
  },
)

it('names the broken pod for which the budget of a blocked drain waits', async () => {
  const [end] = await play({
    spec: EVICTS_FIRST,
    nodes: 2,
    apps: [{ name: 'web', replicas: 2, apart: true, budget: true }],
    life: [{ what: 'broken place', on: 'w-2', at: -1000 }],
  })

  expect(end).toMatchObject({ type: 'DrainBlocked', said: saying(/budget default\/web waits because pod \S+ on w-2/) })
  expect(end?.said).not.toContain('force')
})
