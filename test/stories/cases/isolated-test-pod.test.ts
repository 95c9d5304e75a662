import { describe, expect, it } from 'vitest'
import { NO_TEST_POD, play } from '../case.ts'
import { playDrains } from '../drain/case.ts'
import { checkedLoopOver, type DrainStory, MOVE, newPool } from '../drain/story.ts'
import { DNS } from '../draw-test-pod.ts'
import { saying } from './words.ts'

const apps = [{ name: 'web', replicas: 3 }, DNS]
const network = { denies: ['dns', 'pod', 'mtu', 'api', 'resolver', 'registry'] }
const WITH_TEST = { verify: { testPod: {} } }
const BY_NAME = { verify: { mayLose: ['test-pod/start'] } }
const WAYS_OUT = saying(/reaches nothing.*allow.*noderoll.io\/test-pod.*testPod.namespace.*testPod to false/s)

describe('with a NetworkPolicy that leaves the test pod no path', () => {
  const drains = (story: Omit<DrainStory, 'apps'>) => playDrains({ apps, network, hasNoControl: true, ...story })

  it.each([
    ['a resize', {}, NO_TEST_POD],
    ['a replacement', { isGroup: true }, BY_NAME],
  ] as const)('%s changes no machine, until the user gives up the test', async (_, fields, spec) => {
    const ends = await play({ apps, network, ...fields, spec: WITH_TEST, runs: [{}, { spec }] })

    expect(ends).toMatchObject([
      { type: 'PreflightFailed', said: WAYS_OUT, changed: [], stopped: [], cordoned: [], testPods: 0 },
      { type: 'done' },
    ])
  })

  it('that comes during a resize stops it before the next machine', async () => {
    const ends = await play({ apps, nodes: 4, network: { failsAfterFirstStop: network.denies }, spec: WITH_TEST })

    expect(ends).toMatchObject([{ type: 'PreflightFailed', said: WAYS_OUT, changed: ['w-1'], cordoned: [] }])
  })

  it.each([{ follows: 'relax' }, { spec: BY_NAME }] as const)('a move cordons no node, until %j', async (wayOut) => {
    const move = { do: 'drain', asked: { ...MOVE, soak: '10s' } } as const

    const ends = await drains({ added: newPool(2), steps: [move, { ...move, ...wayOut }] })

    expect(ends).toMatchObject([
      { type: 'PreflightFailed', said: WAYS_OUT, wereCordoned: [], moves: [] },
      { type: 'done', result: { allClear: true, drain: { untested: [saying(/not tested/)] } } },
    ])
  })

  it.each([3, 1])('an uncordon in a cluster of %i names the way to return its node', async (nodes) => {
    const uncordon = { do: 'uncordon', asked: { names: ['w-1'] }, follows: 'relax' } as const
    const [, ...maintenance] = checkedLoopOver(['w-1'])
    const drain = { do: 'drain', asked: { names: ['w-1'], acceptPending: true } } as const

    const ends = await drains({ nodes, steps: [drain, ...maintenance, uncordon] })

    expect(ends.slice(1)).toMatchObject([
      {
        remedies: expect.arrayContaining([expect.objectContaining({ text: saying(/NetworkPolicy/) })]),
        cordoned: ['w-1'],
      },
      { type: 'done', cordoned: [] },
    ])
  })
})
