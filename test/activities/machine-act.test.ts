import { MockActivityEnvironment } from '@temporalio/testing'
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from 'vitest'
import { SimulatedCloud } from '../../simulation/cloud/cloud.ts'
import type { CallName } from '../../simulation/cloud/request-log.ts'
import { ensureMachine } from '../../src/activities/machine/machine-act.ts'
import { ensureStarted, startMachine } from '../../src/activities/machine/start-machine.ts'
import { type Attempt, attempting } from '../../src/activities/run/attempt.ts'
import type { Step } from '../../src/activities/run/define-step.ts'
import type { NodeJob } from '../../src/api/activities.ts'
import { SimulatedMachines } from '../../src/providers/simulated/machines.ts'
import { createWorld } from '../../src/worker/world.ts'
import { aBatchNode, aWorker } from '../support/builders.ts'
import { deadline } from '../support/deadline.ts'
import { TEST_ACCESS } from '../support/rollout/access.ts'
import { EXECUTIONS } from '../support/rollout/drain-bed.ts'

const GIVEN_MS = 3_000

let cloud: SimulatedCloud
let job: NodeJob

beforeEach(async () => {
  cloud = new SimulatedCloud()
  await cloud.start()
  const { id } = cloud.addMachine({ cluster: 'prod', name: 'w-1', type: 'worker', offering: 'small' })
  cloud.act(id, { kind: 'stop' })
  await cloud.untilMachine(id, 'is stopped', ({ power }) => power === 'stopped')
  job = {
    target: {
      cluster: 'prod',
      kubernetes: {
        kind: 'kubeconfig',
        path: null,
        context: null,
        endpoints: [],
        namespace: 'kube-system',
      },
      machines: { provider: 'simulated', options: { url: cloud.url, cluster: 'prod' } },
      etcd: null,
    },
    rollout: { workflowId: 'cluster-rollout/prod', firstRunId: 'first-run' },
    token: 'token-1',
    node: aBatchNode(aWorker('w-1', { machine: { id } })),
    baseline: {
      ...{ bootId: 'b1', uid: 'u1', ephemeralStorageKiB: null },
      ...{ cordonedByOthers: false, foundMarked: false, expectNewBoot: true },
    },
  }
})
afterEach(() => cloud.close())

const LIMIT = { seconds: GIVEN_MS / 1000 }

/** Returns the context of a step whose earlier attempts have worked for `workedMs`. */
function environment(workedMs = 0): MockActivityEnvironment {
  return new MockActivityEnvironment({ activityType: 'startMachine', heartbeatDetails: { workedMs } })
}

const start = (where = environment()) => where.run(startMachine(createWorld(EXECUTIONS, TEST_ACCESS)), job, LIMIT)

/** Starts a timer with a step's Temporal timeout. Returns a function that reports whether the timer has ended. */
function temporalTimeout(): () => boolean {
  let hasPassed = false
  const timer = setTimeout(() => {
    hasPassed = true
  }, GIVEN_MS)
  onTestFinished(() => clearTimeout(timer))
  return () => hasPassed
}

describe('the time limit of a step', () => {
  it.each<[string, CallName, RegExp]>([
    ['the operation', 'operation', /the request to start w-1 was sent$/],
    ['the machine', 'get', /the provider did not respond$/],
  ])(
    'CKS-24 a start reports its own error before the Temporal timeout if the provider does not return %s',
    async (_, call, last) => {
      cloud.faults.add({ call, effect: { kind: 'blackHole' }, count: null })
      const hasTimedOut = temporalTimeout()

      await expect(start()).rejects.toMatchObject({
        type: 'OutcomeUnknown',
        nonRetryable: true,
        message: expect.stringMatching(
          new RegExp(
            `^could not start w-1: the provider did not confirm the change within machineTimeout: .*${last.source}`,
          ),
        ),
      })

      expect(hasTimedOut()).toBe(false)
    },
  )

  it('CKS-24 a step reports its own error before the Temporal timeout, even if it ignores its abort signal', async () => {
    const hasTimedOut = temporalTimeout()
    const hangs = () =>
      attempting(
        'w-1',
        async (attempt) => {
          await attempt.waitsFor(['node w-2 is not ready'])
          return new Promise(() => undefined)
        },
        LIMIT,
      )

    await expect(environment().run(hangs)).rejects.toMatchObject({
      type: 'Unreachable',
      nonRetryable: true,
      message: expect.stringContaining('did not end within 3 s; it waited for: node w-2 is not ready'),
    })

    expect(hasTimedOut()).toBe(false)
  })

  it('names what a running machine lacks, such as a new boot id', async () => {
    const machines = new SimulatedMachines({ url: cloud.url, cluster: 'prod' })
    await ensureStarted(stepOf(machines, ATTEMPT), job)
    const whileRunning = 'host w-1 still has its old boot id'
    const act = { act: 'reboot', does: 'reboot w-1', whileRunning, done: () => false, ready: () => false }

    const reboot = ensureMachine(stepOf(machines, ATTEMPT), job.node, {
      ...act,
      send: async () => null,
      withinSeconds: 1,
    })

    await expect(reboot).rejects.toThrow(whileRunning)
  })

  it('CKS-24 a start sends no change to the provider if its Temporal timeout is about to pass', async () => {
    const late = environment(GIVEN_MS - 100)

    await expect(start(late)).rejects.toMatchObject({ type: 'Unreachable' })

    expect(cloud.log.acts()).toEqual([])
  })
})

const ATTEMPT: Attempt = {
  ...{ signal: deadline(), runId: 'run-1', isFirst: true, before: {} },
  ...{ givenSeconds: 3_600, sinceScheduledMs: () => 0 },
  ...{ note: () => undefined, mayStillAct: () => undefined, waitsFor: async () => undefined },
}

function stepOf(machines: SimulatedMachines, attempt: Attempt): Step {
  return { connections: { machines }, attempt } as unknown as Step
}

it.each([
  ['the second request runs', 'stopped'],
  ['the machine accepts no second request', 'unknown'],
])('shows and keeps the cause of a failed start while %s', async (_, power) => {
  const machines = {
    get: vi
      .fn()
      .mockResolvedValueOnce({ power: 'stopped', operation: null })
      .mockResolvedValue({ power, operation: null }),
    operation: vi
      .fn()
      .mockResolvedValueOnce({ kind: 'failed', why: 'no volume' })
      .mockResolvedValue({ kind: 'running' }),
    power: { start: async () => 'task' },
  } as unknown as SimulatedMachines
  const waitsFor = vi.fn()

  const started = ensureStarted(stepOf(machines, { ...ATTEMPT, givenSeconds: 2, waitsFor }), job)

  await expect(started).rejects.toThrow('no volume')
  expect(waitsFor).toHaveBeenLastCalledWith(expect.arrayContaining([expect.stringContaining('no volume')]), true)
})

it.each<[string, string | null, [string[], true | undefined]]>([
  ['no error during a normal reboot', 'the host is rebooting', [['the host is rebooting'], undefined]],
  ['an error that the reboot does not explain', null, [[expect.stringContaining('port 22')], true]],
])('shows %s, and keeps the error for a failure', async (_, shown, reported) => {
  const get = async () => ({ power: 'unknown', whyUnknown: 'port 22 is closed', operation: null, host: {} })
  const waitsFor = vi.fn()
  const act = { act: 'reboot', does: 'reboot w-1', done: () => false, ready: () => false, send: async () => null }

  const reboot = ensureMachine(stepOf({ get } as unknown as SimulatedMachines, { ...ATTEMPT, waitsFor }), job.node, {
    ...act,
    whileUnknown: () => shown,
    withinSeconds: 1,
  })

  await expect(reboot).rejects.toThrow('port 22 is closed')
  expect(waitsFor).toHaveBeenLastCalledWith(...reported)
})

describe('a provider whose machines need 8 s to start', () => {
  it('CKS-17 gets fewer requests for the second start, because noderoll knows how long the first one took', async () => {
    cloud.state.delays.startMs = 8_000
    const machines = new SimulatedMachines({ url: cloud.url, cluster: 'prod' })
    const requestsOfStart = async () => {
      const before = cloud.log.all().length
      await ensureStarted(stepOf(machines, ATTEMPT), job)
      return cloud.log.all().length - before
    }

    const first = await requestsOfStart()
    cloud.act(job.node.machineId, { kind: 'stop' })
    await cloud.untilMachine('w-1', 'is stopped', ({ power }) => power === 'stopped')
    const second = await requestsOfStart()

    expect(second).toBeLessThan(0.9 * first)
  })
})

describe('a provider that returns Retry-After', () => {
  it('CKS-17 gets the next start request after 2 minutes, even if it asks for 20 minutes', async () => {
    vi.useFakeTimers({ toFake: ['performance'] })
    onTestFinished(() => void vi.useRealTimers())
    const effect = { kind: 'status', status: 429, retryAfterSeconds: 1_200 } as const
    cloud.faults.add({ call: 'start', effect, count: 1 })
    // After each poll, advance the fake clock by 121 s, so that the test does not wait for 2 minutes.
    const attempt = { ...ATTEMPT, waitsFor: async () => void vi.advanceTimersByTime(121_000) }
    const machines = new SimulatedMachines({ url: cloud.url, cluster: 'prod' })
    const sentAt: number[] = []
    cloud.onRequest({ call: 'start' }, () => void sentAt.push(performance.now()), 'arrival')

    await expect(ensureStarted(stepOf(machines, attempt), job)).resolves.toEqual({ kind: 'running' })

    const [first = Number.NaN, second = Number.NaN, ...more] = sentAt
    expect(second - first).toBeGreaterThanOrEqual(120_000)
    expect(second - first).toBeLessThan(130_000)
    expect(more).toEqual([])
  })
})
