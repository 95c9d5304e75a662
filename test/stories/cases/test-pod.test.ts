import { describe, expect, it } from 'vitest'
import { exitCodeOfPlan } from '../../../src/cli/input/plan-options.ts'
import { EXIT } from '../../../src/cli/output/exit-codes.ts'
import { NO_TEST_POD, play } from '../case.ts'
import { DNS } from '../draw-test-pod.ts'
import type { Story } from '../story.ts'

const WEB = { name: 'web', replicas: 3 }
const ON: Story = { apps: [WEB, DNS], network: {}, spec: { verify: { testPod: {} } } }
const CUT_OFF: Story = { ...ON, bad: { symptom: 'no network' } }
const AT_FIRST = { type: 'VerifyFailed', changed: ['w-1'], cordoned: ['w-1'], ready: { web: 3 }, testPods: 0 }
const ONLY_DNS = { ...DNS, replicas: 1, on: ['w-1'], start: 45 }

describe('a broken node', () => {
  it.each([
    ['no network', /cannot reach the DNS Service or pods on other nodes, unlike before the change.*check the fire/s],
    ['stuck', /does not run a test pod \(ContainerCreating\), unlike before the change.*check the logs/s],
    ['no pulls', /its image cannot be pulled/],
    ['no resolver', /cannot reach the node's resolver,/],
    ['small packets', /other nodes with large packets, .*check the MTU/s],
  ] as const)('CKS-18 stays cordoned: %s', async (symptom, said) => {
    expect(await play({ ...ON, bad: { symptom } })).toMatchObject([{ ...AT_FIRST, said: expect.stringMatching(said) }])
  })

  it.each<[string, Partial<Story>]>([
    ['it ran the only DNS pod', { apps: [WEB, ONLY_DNS], spec: { ...ON.spec, nodes: ['w-1'] } }],
    ['the worker dies before the verification', { life: [{ what: 'worker dies', after: 'w-1 stops', at: 58 }] }],
    ['DNS then goes down', { life: [{ what: 'outage', app: 'dns', after: 'w-1 stops', at: 200, lasts: 150 }] }],
    ['DNS is down at first', { life: [{ what: 'outage', app: 'dns', after: 'w-1 stops', lasts: 150 }] }],
    ['the other nodes are full', { bad: { symptom: 'stuck' }, network: { hasFullNodes: true } }],
    ['the resolver fails everywhere', { network: { failsAfterFirstStop: ['resolver', 'registry'] } }],
    ['DNS has the label of its Helm chart', { apps: [WEB, { ...DNS, labels: { 'k8s-app': 'coredns' } }] }],
    ['the cluster has IPv6 and a mesh', { network: { isIpv6: true, hasMesh: true } }],
  ])('is found although %s', async (_, more) => {
    expect(await play({ ...CUT_OFF, ...more })).toMatchObject([AT_FIRST])
  })

  it.each(['no network', 'no pulls', 'no resolver', 'small packets'] as const)(
    'is found if it is the last one: %s',
    async (symptom) => {
      const ends = await play({ ...ON, bad: { symptom, on: 'w-3' } })

      expect(ends).toMatchObject([{ type: 'VerifyFailed', cordoned: ['w-3'] }])
    },
  )

  it('is found if it is the only one', async () => {
    const ends = await play({ ...ON, nodes: 1, bad: { symptom: 'stuck' } })

    expect(ends).toMatchObject([{ type: 'VerifyFailed', cordoned: ['w-1'] }])
  })

  it('is found from the next node if only it can run DNS, also in a retry', async () => {
    const apps = [WEB, { ...ONLY_DNS, pinnedTo: 'w-1' }]
    const runs = [{ spec: { nodes: ['w-1'] } }, {}, {}, { spec: { undo: true } }] as const
    const stop = { type: 'VerifyFailed', changed: ['w-1'], said: expect.stringContaining('changed node w-1 answers') }

    const ends = await play({ ...CUT_OFF, apps, runs, network: { isBlind: true } })

    expect(ends).toMatchObject([{}, stop, stop, { type: 'done', changed: [] }])
  })

  it('passes its retry after another fault, although no node can pull the image', async () => {
    const apps = [WEB, DNS, { name: 'agent', kind: 'DaemonSet' }] as const
    const bad = { app: 'agent', symptom: 'crash' } as const

    const ends = await play({
      ...ON,
      apps,
      bad,
      network: { image: 'only on old disks' },
      runs: [{}, { first: 'repair' }],
    })

    expect(ends).toMatchObject([AT_FIRST, { type: 'done' }])
  })

  it('must pass the same checks in a retry', async () => {
    const ends = await play({ ...CUT_OFF, runs: [{}, {}, { first: 'repair' }] })

    expect(ends).toMatchObject([AT_FIRST, AT_FIRST, { type: 'done', result: { testPod: { tested: 3, gaps: [] } } }])
  })

  it('does not pass its retry because the test cannot run', async () => {
    const retry = { spec: { verify: { testPod: { namespace: 'missing' } } } }

    expect(await play({ ...CUT_OFF, runs: [{}, retry] })).toMatchObject([AT_FIRST, AT_FIRST])
  })

  it('returns with small packets if the spec allows that', async () => {
    const retry = { spec: { verify: { testPod: {}, mayLose: ['test-pod/mtu'] } } }

    const ends = await play({ ...ON, bad: { symptom: 'small packets' }, runs: [{}, retry] })

    expect(ends).toMatchObject([AT_FIRST, { type: 'done' }])
    expect(ends[1]?.result?.testPod?.gaps[0]?.why).toMatch(/large packets, because verify.mayLose says so/)
  })

  it('returns after an undo', async () => {
    const ends = await play({ ...CUT_OFF, runs: [{}, { spec: { undo: true } }] })

    expect(ends).toMatchObject([AT_FIRST, { type: 'done', changed: [], cordoned: [] }])
  })

  it('causes only a warning in an undo', async () => {
    const bad = { symptom: 'no network', ofUndo: true } as const
    const [, undo] = await play({ ...ON, network: { isBlind: true }, bad, runs: [{}, { spec: { undo: true } }] })

    expect(undo).toMatchObject({ type: 'done', said: expect.stringMatching(/cannot reach .* because this is an undo/) })
  })

  it.each([
    [{ testPod: {}, mayLose: ['test-pod/dns', 'test-pod/pod'] }, /verify.mayLose says so/],
    [{ testPod: false }, /did not test w-1, because verify.testPod is now false/],
  ])('returns with %j, and the result says so', async (verify, words) => {
    const [stop, retry] = await play({ ...CUT_OFF, network: { isBlind: true }, runs: [{}, { spec: { verify } }] })

    expect(JSON.stringify([stop?.said, stop?.result])).not.toContain('mayLose')
    expect(retry?.type).toBe('done')
    expect(JSON.stringify(retry?.result)).toMatch(words)
  })
})

describe('a good change', () => {
  it.each<[string, Partial<Story>, number, RegExp]>([
    ['a plain cluster', {}, 3, /^$/],
    ['a mesh', { network: { hasMesh: true } }, 3, /^$/],
    ['IPv6', { network: { isIpv6: true } }, 3, /^$/],
    ['a single DNS pod', { apps: [WEB, ONLY_DNS] }, 3, /^$/],
    ['a network that needs two minutes', { network: { bootSeconds: 120 } }, 3, /^$/],
    ['a pinned DNS pod', { apps: [WEB, { ...ONLY_DNS, pinnedTo: 'w-1' }] }, 3, /no other node ran a DNS pod/],
    ['a single node', { nodes: 1 }, 1, /no other node ran a DNS pod/],
    ['a policy that denies DNS pods', { network: { denies: ['pod'] } }, 3, /that failed before the change/],
    ['DNS pods without metrics', { network: { denies: ['mtu'] } }, 3, /^$/],
    ['metrics that a new policy closes', { nodes: 4, network: { failsAfterFirstStop: ['mtu'] } }, 4, /also fails on/],
    ['full nodes', { network: { hasFullNodes: true } }, 3, /^$/],
    [
      'an image that only old disks have',
      { network: { image: 'only on old disks' } },
      0,
      /cannot pull the image either/,
    ],
    [
      'a new policy',
      { nodes: 4, network: { failsAfterFirstStop: ['dns', 'pod', 'api'] } },
      4,
      /also fails on unchanged/,
    ],
    ['a resolver on the only node', { nodes: 1, network: { failsAfterFirstStop: ['resolver'] } }, 1, /waits for this/],
    ['DNS that goes away', { life: [{ what: 'delete', app: 'dns', after: 'w-1 stops' }] }, 3, /has a Ready DNS pod/],
  ])('is done with %s', async (_, more, tested, gaps) => {
    const [end] = await play({ ...ON, ...more })

    expect(end).toMatchObject({ type: 'done', testPods: 0, result: { testPod: { tested } } })
    expect(end?.result?.testPod?.gaps.map(({ why }) => why).join()).toMatch(gaps)
  })

  it.each(['refused', 'hangs'] as const)(
    'changes no machine in an air gap (%s), unless the test is off',
    async (image) => {
      const [stop, retry] = await play({ ...ON, network: { image }, runs: [{}, { spec: NO_TEST_POD }] })

      expect(stop).toMatchObject({ type: 'PreflightFailed', stopped: [], cordoned: [], testPods: 0 })
      expect([stop?.said, retry?.type]).toEqual([
        expect.stringMatching(/set verify.testPod.image.*testPod to false/s),
        'done',
      ])
    },
  )

  it.each(['cancel now', 'worker dies'] as const)('leaves no test pod after "%s"', async (what) => {
    const ends = await play({ ...ON, network: { image: 'hangs' }, life: [{ what, after: 'w-1 is cordoned', at: 1 }] })

    expect(ends).toMatchObject([
      { type: what === 'cancel now' ? 'cancelled' : 'PreflightFailed', testPods: 0, cordoned: [] },
    ])
  })
})

describe('the plan', () => {
  it.each([
    ['test-pod/dns', EXIT.predictedFailure],
    ['test-pod/resolver', EXIT.done],
  ])('after a broken network, with %s in verify.mayLose, has the strict exit code %i', async (name, code) => {
    const retry = { spec: { verify: { testPod: {}, mayLose: [name] } }, plansFirst: true } as const

    const [, end] = await play({ ...CUT_OFF, runs: [{}, retry] })

    expect(end?.planBefore && exitCodeOfPlan(end.planBefore, { strict: true })).toBe(code)
  })

  it.each([
    ['says that a policy refuses the test pod', { policy: 'from the start' }, ['testPodRefused'], 'SettingsRefused'],
    ['announces a test pod that is admitted', {}, ['testPod'], 'done'],
  ] as const)('%s', async (_, network, codes, type) => {
    const [end] = await play({ ...ON, network, runs: [{ plansFirst: true }] })
    const findings = end?.planBefore?.findings?.filter(({ subject }) => subject === 'verify.testPod')

    expect(findings?.map(({ code }) => code)).toEqual(codes)
    expect(end).toMatchObject({ type, testPods: 0 })
  })
})
