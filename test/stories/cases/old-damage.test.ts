import { expect, it } from 'vitest'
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

it.each([
  ['crash', 1005],
  ['unready', 1005],
  ['unready', 1200],
] as const)('stops a drain whose moved pod crashes, although an old %s heals after %i s', async (symptom, lasts) => {
  const [end] = await playDrains({
    apps: [{ name: 'api', on: ['w-1', 'w-2', 'w-2', 'w-2'], prefers: 'w-3' }],
    life: [
      { what: 'pod fails', on: 'w-2', symptom, at: -1000, lasts },
      { what: 'broken place', on: 'w-3', symptom: 'crash', at: -1000 },
    ],
    steps: [{ do: 'drain', asked: { names: ['w-1'] } }],
  })

  expect(end).toMatchObject({ type: UNHEALTHY, said: saying(/api has 3 of 4 pods Ready.*on w-3/) })
})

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
