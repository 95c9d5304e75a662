import { ActivityFailure, ApplicationFailure, RetryState } from '@temporalio/common'
import { MockActivityEnvironment } from '@temporalio/testing'
import { DefaultLogger } from '@temporalio/worker'
import { resizeMachine } from '../../../src/activities/machine/resize-machine.ts'
import { restoreMachine } from '../../../src/activities/machine/restore-machine.ts'
import { startMachine } from '../../../src/activities/machine/start-machine.ts'
import { stopMachine } from '../../../src/activities/machine/stop-machine.ts'
import type { NodeJob } from '../../../src/api/activities.ts'
import type { WorkLimit } from '../../../src/api/timing.ts'
import { settingsOfMachine } from '../../../src/core/choice/next-batch.ts'
import { sayHolder } from '../../../src/core/model/holder.ts'
import type { Machine } from '../../../src/core/model/machine.ts'
import type { RolloutSpec } from '../../../src/core/model/spec.ts'
import type { World } from '../../../src/ports/connections.ts'
import type { Machines } from '../../../src/ports/machines.ts'
import { ADMITS } from '../temporal/admitting-client.ts'
import '../temporal/quiet-runtime.ts'

const ROLLOUT = { workflowId: 'cluster-rollout/prod', firstRunId: 'run-1' }
const SERVER = { server: 'temporal', namespace: 'default' }
const BUDGET_MS = 60_000

/**
 * Returns a `World` that contains only a cloud provider and a Lease. This is enough to change an external etcd machine,
 * because it has no Node.
 */
export function worldOf(machines: Machines): World {
  const holder = sayHolder({ ...SERVER, ...ROLLOUT })
  const connections = {
    machines,
    controlPlane: null,
    records: { lease: async () => ({ value: { holder, since: null }, version: '1' }) },
  }
  return { executions: SERVER, connect: async () => connections, checkTarget: () => [] } as unknown as World
}

export function jobFor(machine: Machine, wants: NodeJob['node']['wants']): NodeJob {
  return {
    target: {} as NodeJob['target'],
    rollout: ROLLOUT,
    token: 'token-1',
    node: {
      ...{ node: null, machineId: machine.id, machineName: machine.name, providerId: machine.providerId },
      ...{ pool: 'worker', type: 'worker', how: 'roll', etcdMember: false, why: 'a test' },
      was: settingsOfMachine(machine),
      wants,
    },
    baseline: {
      ...{ bootId: null, uid: null, ephemeralStorageKiB: null, cordonedByOthers: false },
      ...{ foundMarked: false, expectNewBoot: false },
    },
  }
}

export const SPEC = { limits: { machineSeconds: BUDGET_MS / 1000, changeReserveSeconds: 5 } } as RolloutSpec

type Run = (name: string, input: unknown) => Promise<unknown>

/** `stepHere` uses `run` to run a step without Temporal. Each test must set `run` before its first step. */
export const steps: { run: Run } = {
  run: () => Promise.reject(new Error('`steps.run` is not set')),
}

/** Replaces the function `step` of src/workflows/steps.ts. */
export function stepHere(name: string, _options: unknown, input: unknown): Promise<unknown> {
  return steps.run(name, typeof input === 'function' ? input() : input)
}

/** Returns a function that runs a step and retries it as a worker does, but without pauses between the attempts. */
export function runner(world: World): Run {
  const known: Record<string, (input: never, limit: WorkLimit) => Promise<unknown>> = {
    stopMachine: stopMachine(world),
    resizeMachine: resizeMachine(world),
    startMachine: startMachine(world),
    restoreMachine: restoreMachine(world),
  }
  return async (name, input) => {
    const scheduledTimestampMs = Date.now()
    let heartbeatDetails: unknown
    for (let attempt = 1; ; attempt++) {
      const info = { attempt, heartbeatDetails, scheduledTimestampMs }
      // Log only errors, because these tests cause many refused requests.
      const environment = new MockActivityEnvironment(info, {
        logger: new DefaultLogger('ERROR'),
        client: ADMITS as never,
      })
      environment.on('heartbeat', (details: unknown) => {
        heartbeatDetails = details
      })
      try {
        return await environment.run(known[name] as (...args: unknown[]) => Promise<unknown>, input, {
          seconds: BUDGET_MS / 1000,
        })
      } catch (error) {
        const mayRetry = !(error instanceof ApplicationFailure && error.nonRetryable) && attempt < 10
        if (mayRetry) continue
        throw new ActivityFailure(undefined, name, '1', RetryState.NON_RETRYABLE_FAILURE, 'worker', error as Error)
      }
    }
  }
}
