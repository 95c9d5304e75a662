import { randomUUID } from 'node:crypto'
import { MockActivityEnvironment } from '@temporalio/testing'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it, vi } from 'vitest'
import type { Step } from '../../src/activities/run/define-step.ts'
import { untilVerified, verifyHealth } from '../../src/activities/verify/verify-health.ts'
import type { MachineType } from '../../src/core/model/machine.ts'
import type { Limits } from '../../src/core/model/spec.ts'
import type { World } from '../../src/ports/connections.ts'
import { PortError } from '../../src/ports/errors.ts'
import type { Machines } from '../../src/ports/machines.ts'
import { createWorld } from '../../src/worker/world.ts'
import { aWorker, someSettings } from '../support/builders.ts'
import { deadline } from '../support/deadline.ts'
import { TEST_ACCESS } from '../support/rollout/access.ts'
import { DrainBed, EXECUTIONS, RUN } from '../support/rollout/drain-bed.ts'

let bed: DrainBed

beforeAll(async () => {
  bed = await DrainBed.open()
})
beforeEach(() => bed.begin())
afterEach(() => bed.end())
afterAll(() => bed?.close())

const LIMITS: Limits = {
  ...{ batchSeconds: 1_800, changeReserveSeconds: 600, preflightSeconds: 600, machineSeconds: 600 },
  ...{ verifySeconds: 60, settleSeconds: 0, waitsForCriticalPods: true, releaseSeconds: 600, startupTaints: [] },
}

/** Creates a `World` with a fake machine provider. `openWatches` counts the open pod watches. */
class OneMachine {
  readonly looks: number[] = []
  openWatches = 0
  readonly #awayAt: number | null

  /** `awayAt` is the number of the poll that gets no response, counted from 0. If it is null, all polls succeed. */
  constructor(awayAt: number | null = null) {
    this.#awayAt = awayAt
  }

  get world(): World {
    const world = createWorld(EXECUTIONS, TEST_ACCESS)
    return { ...world, connect: async (target) => this.#around(await world.connect(target)) }
  }

  #around(found: Awaited<ReturnType<World['connect']>>): typeof found {
    const machines = { get: async () => this.#look() } satisfies Partial<Machines> as unknown as Machines
    const keepPodsOn: typeof found.cluster.keepPodsOn = (...asked) => {
      const kept = found.cluster.keepPodsOn(...asked)
      this.openWatches++
      return {
        current: kept.current,
        close: () => {
          this.openWatches--
          kept.close()
        },
      }
    }
    return { ...found, machines, cluster: { ...found.cluster, keepPodsOn } }
  }

  #look() {
    const isAway = this.looks.length === this.#awayAt
    this.looks.push(performance.now())
    if (isAway) throw new PortError('unreachable', 'the provider does not answer')
    return aWorker('w-1').machine
  }
}

async function verify(provider: OneMachine, limits: Partial<Limits>, askedSecondsAgo = 0): Promise<unknown> {
  const job = await bed.job('w-1')
  const environment = new MockActivityEnvironment({
    workflowExecution: { workflowId: randomUUID(), runId: RUN },
    heartbeatDetails: { workedMs: askedSecondsAgo * 1000 },
  })
  return await environment.run(
    verifyHealth(provider.world),
    {
      ...job,
      baseline: { ...job.baseline, bootId: 'before' },
      settings: someSettings({}),
      limits: { ...LIMITS, ...limits },
    },
    { seconds: 3_600 },
  )
}

describe('the verify step', () => {
  it('CKS-18 reads the machine at its start and its end, and repeats only a read without an answer', async () => {
    const provider = new OneMachine(1)

    await verify(provider, { settleSeconds: 1 })

    expect(provider.looks).toHaveLength(3)
  })

  it('CKS-18 closes its watches if its time limit has passed at the first check', async () => {
    await bed.addPod('agent', { priorityClassName: 'system-node-critical', ready: false })
    const provider = new OneMachine()

    await expect(verify(provider, { verifySeconds: 1 }, 10)).rejects.toMatchObject({
      type: 'VerifyFailed',
      message: expect.stringContaining('pod default/agent is not ready'),
    })

    expect(provider.openWatches).toBe(0)
  })
})

it.each<[string, MachineType, number, string]>([
  ['no error while a control node starts', 'control', 0, 'its control plane is starting'],
  ['the error if a control node has had time to start', 'control', 200, 'connection refused'],
  ['the error for a worker node', 'worker', 0, 'connection refused'],
])('shows %s, if the API server is away', async (_, type, waitedSeconds, shown) => {
  const job = await bed.job('w-1')
  const node = () => Promise.reject(new PortError('unreachable', 'connection refused'))
  const connections = {
    machines: { get: async () => aWorker('w-1').machine },
    cluster: { node, watchNode: () => ({ close: () => undefined }) },
  }
  const waitsFor = vi.fn()
  const sinceScheduledMs = () => 1000 * (waitsFor.mock.calls.length === 0 ? waitedSeconds : 301)
  const step = { connections, attempt: { signal: deadline(), sinceScheduledMs, waitsFor } } as unknown as Step
  const limits = { ...LIMITS, verifySeconds: 300 }

  const verified = untilVerified({ ...job, node: { ...job.node, type }, settings: someSettings({}), limits }, step)

  await expect(verified).rejects.toThrow('connection refused')
  expect(waitsFor.mock.calls.map(([why]) => why)).toEqual([[shown]])
})
