import { describe, expect, it } from 'vitest'
import { NO_TEST_POD, play } from '../case.ts'
import { DNS } from '../draw-test-pod.ts'
import type { App, Run, Story } from '../story.ts'

const WEB: App = { name: 'web', replicas: 4, budget: true }
const db = (on: string): App => ({ name: 'db', kind: 'StatefulSet', on: [on], volume: 'ReadWriteOnce' })
const STOP = { type: 'WorkloadsUnhealthy' }
const UNTESTED = {
  ...STOP,
  said: expect.stringContaining('nothing shows a repair: StatefulSet default/db'),
  ready: { db: 1 },
}
const MOVE = { follows: /move one pod/, uncordons: true, pause: 30 } as const

describe('a failed pod that has moved to a pool that does not change', () => {
  const story: Story = {
    nodes: 5,
    kept: 2,
    init: true,
    network: {},
    apps: [db('w-3'), WEB, DNS],
    bad: { app: 'db', symptom: 60, size: 'large' },
  }
  const lastOf = async (...runs: Run[]) => (await play({ ...story, runs: [{}, ...runs] })).slice(1)

  it('keeps each retry without a repair from being done', async () => {
    expect(await lastOf({}, {}, MOVE)).toMatchObject([UNTESTED, UNTESTED, STOP])
  })

  it('shows a repair once the user has moved it as advised', async () => {
    expect(await lastOf({ first: 'repair' }, MOVE)).toMatchObject([UNTESTED, { type: 'done', ready: { db: 1 } }])
  })

  it.each<[string, Run]>([
    ['an acceptance', { follows: 'accept' }],
    ['workloads.skip', { spec: { workloads: { skip: [{ namespace: 'default' }] } } }],
    ['an undo', { spec: { undo: true } }],
    ['another size', { size: 'huge' }],
    ['the old size', { size: 'small' }],
  ])('does not stop the rollout after %s', async (_, run) => {
    expect(await lastOf({}, run)).toMatchObject([UNTESTED, { type: 'done', ready: { db: 1 }, tainted: [] }])
  })

  it('does not stop the rollout after its workload is deleted', async () => {
    const life = [{ what: 'delete', app: 'db', after: 'run 1 ends' }] as const

    expect(await play({ ...story, life, runs: [{}, {}] })).toMatchObject([STOP, { type: 'done' }])
  })
})

it('does not clear a failure with --skip-node for the node that has taken the pod', async () => {
  const runs = [{}, { spec: { skipNodes: ['w-2'] } }]

  const ends = await play({ nodes: 4, apps: [db('w-2'), WEB], bad: { app: 'db', symptom: 'crash' }, runs })

  expect(ends).toMatchObject([STOP, UNTESTED])
})

it.each([150, 180])('cures a store that crashes after %i s with a corrected size', async (symptom) => {
  const store: App = { name: 'store', kind: 'StatefulSet', on: ['w-1', 'w-2', 'w-3'], budget: true, quorum: true }
  const spec = NO_TEST_POD
  const bad = { app: 'store', symptom, size: 'large' }

  const [, end] = await play({ nodes: 4, apps: [store, WEB], bad, spec, runs: [{}, { size: 'huge' }] })

  expect([end?.type, end?.ready.store]).toEqual(['done', 3])
  expect(end?.downSeconds.store ?? 0).toBeLessThan(60)
})
