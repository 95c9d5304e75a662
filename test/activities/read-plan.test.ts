import { MockActivityEnvironment } from '@temporalio/testing'
import { expect, it } from 'vitest'
import { readPlan } from '../../src/activities/plan/read-plan.ts'
import type { RolloutSpec } from '../../src/core/model/spec.ts'
import type { World } from '../../src/ports/connections.ts'
import { allowsSlowReads } from '../../src/ports/slow-reads.ts'

it('the plan waits for answers that arrive slowly', async () => {
  const read = (signal: AbortSignal): never => {
    throw new Error(`slow reads: ${allowsSlowReads(signal)}`)
  }
  const world = { executions: {}, connect: async () => ({ records: { read } }) } as unknown as World
  const spec = { target: { cluster: 'prod', machines: { provider: 'simulated' } }, pools: [] } as unknown as RolloutSpec

  await expect(new MockActivityEnvironment().run(readPlan(world), { spec }, { seconds: 600 })).rejects.toThrow(
    'slow reads: true',
  )
})
