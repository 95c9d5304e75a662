import { randomUUID } from 'node:crypto'
import { MockActivityEnvironment } from '@temporalio/testing'
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, it } from 'vitest'
import { verifyHealth } from '../../src/activities/verify/verify-health.js'
import type { Limits } from '../../src/core/model/spec.js'
import type { World } from '../../src/ports/connections.js'
import { PortError } from '../../src/ports/errors.js'
import type { Machines } from '../../src/ports/machines.js'
import { createWorld } from '../../src/worker/world.js'
import { aWorker, someSettings } from '../support/builders.js'
import { TEST_ACCESS } from '../support/rollout/access.js'
import { DrainBed, EXECUTIONS, RUN } from '../support/rollout/drain-bed.js'

let bed: DrainBed

beforeAll(async () => {
  bed = await DrainBed.open()
})
beforeEach(() => bed.begin())
afterEach(() => bed.end())
afterAll(() => bed?.close())

const LIMITS: Limits = {
  ...{ batchSeconds: 1_800, changeReserveSeconds: 600, preflightSeconds: 600, machineSeconds: 600 },
  ...{ verifySeconds: 60, settleSeconds: 0, waitsForCriticalPods: true, releaseSeconds: 600 },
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
    scheduledTimestampMs: Date.now() - askedSecondsAgo * 1000,
    scheduleToCloseTimeoutMs: 3_600_000,
  })
  return await environment.run(verifyHealth(provider.world), {
    ...job,
    baseline: { ...job.baseline, bootId: 'before' },
    settings: someSettings({}),
    limits: { ...LIMITS, ...limits },
  })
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
