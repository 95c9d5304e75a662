import { describe, expect, it } from 'vitest'
import { NO_TEST_POD, play } from '../case.ts'
import { DNS } from '../draw-test-pod.ts'
import type { App, Network, Story } from '../story.ts'

const WEB = { name: 'web', replicas: 3 }
const spec = { drain: { startFirst: 'auto' }, verify: { testPod: {} }, acceptApiDowntime: true }
const REPAIRED = [{}, { first: 'repair' }] as const
const DONE = { type: 'done', cordoned: [] }

const local = (name: string, pinnedTo: string): App => ({ name, pinnedTo, volume: 'ReadWriteOnce' })
const stopAt = (node: string) => ({ type: 'VerifyFailed', cordoned: [node] })

describe("the nodes' resolver on a local volume", () => {
  const on = (node: string): Story => ({
    apps: [WEB, DNS, local('pihole', node)],
    network: { resolver: 'pihole' },
    spec,
    hasNoControl: true,
  })

  it.each<[string, Story]>([
    ['the first node', on('w-1')],
    ['the second node', on('w-2')],
    ['the last node', on('w-3')],
    ['the only node', { ...on('w-1'), nodes: 1 }],
    ['the last of two nodes', { ...on('w-2'), nodes: 2 }],
    ['one of two nodes that change at once', { ...on('w-3'), atOnce: 2 }],
  ])('is soon back on %s', async (_, story) => {
    const [end] = await play(story)

    expect(end).toMatchObject({ ...DONE, ready: { pihole: 1 } })
    expect(end?.downSeconds.pihole).toBeLessThan(180)
  })

  it('is soon back on the last node without the test pod', async () => {
    const [end] = await play({ ...on('w-3'), spec: NO_TEST_POD })

    expect(end).toMatchObject(DONE)
    expect(end?.downSeconds.pihole).toBeLessThan(90)
  })

  it.each(['w-1', 'w-3'])('returns in the retry of the repaired %s', async (node) => {
    const ends = await play({ ...on(node), bad: { symptom: 'no network', on: node }, runs: REPAIRED })

    expect(ends).toMatchObject([stopAt(node), { ...DONE, ready: { pihole: 1 } }])
  })

  it('excuses no broken network in a retry', async () => {
    const ends = await play({ ...on('w-1'), bad: { symptom: 'no network' }, runs: [{}, {}] })

    expect(ends).toMatchObject([stopAt('w-1'), stopAt('w-1')])
  })
})

it.each(['w-1', 'w-3'])('a database that waits for %s does not excuse the loss of its resolver', async (node) => {
  const bad = { symptom: 'no resolver', on: node } as const

  const ends = await play({ apps: [WEB, DNS, local('db', node)], network: {}, spec, bad, runs: [{}, {}] })

  expect(ends).toMatchObject([stopAt(node), stopAt(node)])
})

describe('a webhook for new pods', () => {
  const network: Network = { webhook: 'policy' }
  const ELSEWHERE = { name: 'policy', on: ['w-4'] }
  const CONTROL: Story = { nodes: 4, control: 1, apps: [WEB, DNS, ELSEWHERE], network, spec, hasNoControl: true }
  const PINNED = [WEB, DNS, local('policy', 'w-1')]

  it.each<[string, Partial<Story>]>([
    ['the only node', { nodes: 1 }],
    ['the only node, where calls time out', { nodes: 1, network: { ...network, dropsCalls: true } }],
    ['the only control node', {}],
    ['a worker node', { control: 0 }],
  ])('returns to %s, also in the retry after a repair', async (_, more) => {
    const apps = [...PINNED, { name: 'agent', kind: 'DaemonSet', isCritical: true }] as const
    const story = { ...CONTROL, apps, ...more }
    const back = { ...DONE, ready: { policy: 1, web: 3 } }

    expect(await play(story)).toMatchObject([back])
    expect(await play({ ...story, bad: { symptom: 'crash', app: 'agent' }, runs: REPAIRED })).toMatchObject([
      stopAt('w-1'),
      back,
    ])
  })

  it.each([
    ['no pod', []],
    ['a database', [local('db', 'w-1')]],
  ])('that a control node no longer reaches stops the rollout, while %s waits for that node', async (_, more) => {
    const stop = {
      ...stopAt('w-1'),
      changed: ['w-1'],
      said: expect.stringMatching(/failed calling webhook.*check the admission/s),
    }
    const runs = [{}, ...REPAIRED]

    const ends = await play({ ...CONTROL, apps: [...CONTROL.apps, ...more], bad: { symptom: 'no network' }, runs })

    expect(ends).toMatchObject([stop, stop, DONE])
  })

  it('stops no good change of a control node', async () => {
    expect(await play(CONTROL)).toMatchObject([{ ...DONE, result: { testPod: { tested: 4 } } }])
  })
})

describe('a policy that refuses the test pod', () => {
  const story: Story = { apps: [WEB, DNS], spec }

  it.each([
    ['from the start', 'SettingsRefused', []],
    ['after the first stop', 'PreflightFailed', ['w-1']],
  ] as const)('%s ends the rollout before the next machine changes', async (policy, type, changed) => {
    const said = expect.stringMatching(/unknown registry.*set verify.testPod to false/s)

    expect(await play({ ...story, network: { policy } })).toMatchObject([{ type, changed, cordoned: [], said }])
  })
})
