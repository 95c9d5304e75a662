import { describe, expect, it } from 'vitest'
import { NO_TEST_POD, play } from '../case.ts'
import type { Story } from '../story.ts'

const INIT = { slowStart: true, drain: { startFirst: 'auto' } }
const CANARY = { nodes: 1, soak: '1h' }
const LATE_CRASH: Story = {
  apps: [
    { name: 'web', replicas: 4 },
    { name: 'shop', on: ['w-2'] },
  ],
  bad: { symptom: 420 },
  spec: { ...INIT, stages: [CANARY] },
}

describe('a canary', () => {
  it.each<[string, Partial<Story>]>([
    ['among three control nodes', { control: 3 }],
    ['that is alone in its pool', { pools: [1, 1, 1] }],
  ])('%s gets pods, and so meets a late crash', async (_, layout) => {
    expect(await play({ ...LATE_CRASH, ...layout })).toMatchObject([{ type: 'SoakFailed', changed: ['w-1'] }])
  })

  it('among control nodes causes a warning if it stays empty', async () => {
    const spec = { stages: [{ ...CANARY, movePods: false }] }

    const [end] = await play({ apps: LATE_CRASH.apps, control: 3, spec })

    expect(end?.said).toContain('no workload ran on the changed nodes during the soak of stage 1 of pool control')
  })
})

it('goes on among control nodes that run the pods, if the only other node dies', async () => {
  const life = [{ what: 'node dies', on: 'spot', at: 30 }] as const

  expect(await play({ apps: [{ name: 'web', on: ['w-1', 'w-2', 'w-3'] }], control: 3, life })).toMatchObject([
    { type: 'done' },
  ])
})

describe('small pools', () => {
  it('skip no approval, also in a retry', async () => {
    const spec = { stages: [CANARY, { approval: true, approvalTimeout: '1h' }] }
    const stop = { type: 'ApprovalTimedOut', changed: ['w-1'], said: expect.stringContaining('stage 2 of pool pool-1') }

    const ends = await play({ apps: LATE_CRASH.apps, pools: [1, 1, 1], spec, runs: [{}, {}] })

    expect(ends).toMatchObject([stop, stop])
    expect(ends[0]?.plan?.schedule?.pools.map(({ stages }) => stages.at(-1)?.holdsNextPool)).toEqual([
      true,
      true,
      undefined,
    ])
  })

  it('stop no second machine while a moved pod crashes on the first', async () => {
    const apps = [
      { name: 'db', on: ['w-2'], volume: 'ReadWriteOnce' },
      { name: 'web', on: ['w-3', 'w-3', 'w-4', 'w-4'] },
    ] as const

    const ends = await play({ nodes: 4, pools: [1, 3], apps, bad: { symptom: 'crash' }, spec: INIT })

    expect(ends).toMatchObject([{ type: 'WorkloadsUnhealthy', changed: ['w-1'] }])
  })

  it('cordon a first node that starts no pod', async () => {
    const apps = [{ name: 'web', on: ['w-2', 'w-2', 'w-3', 'w-3'], budget: true }] as const

    const ends = await play({ spec: NO_TEST_POD, pools: [1, 2], apps, bad: { symptom: 'stuck' } })

    expect(ends).toMatchObject([{ type: 'WorkloadsUnhealthy', cordoned: ['w-1'] }])
  })
})
