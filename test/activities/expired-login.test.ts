import { MockActivityEnvironment } from '@temporalio/testing'
import { expect, it } from 'vitest'
import { startMachine } from '../../src/activities/machine/start-machine.ts'
import { readStatus } from '../../src/activities/monitoring/read-status.ts'
import { readPlan } from '../../src/activities/plan/read-plan.ts'
import { lookForRelease } from '../../src/activities/release/release.ts'
import type { WorkLimit } from '../../src/api/timing.ts'
import type { World } from '../../src/ports/connections.ts'
import { PortError } from '../../src/ports/errors.ts'
import '../support/temporal/quiet-runtime.ts'

const WORLD = {
  executions: {},
  connect: () => Promise.reject(new PortError('unreachable', 'log in', { needsLogin: true })),
} as unknown as World

it.each<[string, (world: World) => (input: never, limit: WorkLimit) => Promise<unknown>, object, boolean]>([
  ['ends the command plan', readPlan, { beforeStart: true }, true],
  ['ends the command status', readStatus, {}, true],
  ['ends the command release before its first write', lookForRelease, {}, true],
  ['does not end the plan inside a rollout', readPlan, {}, false],
  ['does not end the start of a machine', startMachine, {}, false],
])('K2 an expired login %s', async (_, step, input, nonRetryable) => {
  const run = () =>
    step(WORLD)({ spec: { target: { cluster: 'prod', machines: { provider: 'simulated' } } }, ...input } as never, {
      seconds: 600,
    })

  await expect(new MockActivityEnvironment().run(run)).rejects.toMatchObject({ type: 'Unreachable', nonRetryable })
})
