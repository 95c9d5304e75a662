import { expect, it } from 'vitest'
import type { PlanReport } from '../../../src/api/activities.ts'
import type { GlobalOptions } from '../../../src/cli/input/options.ts'
import { KnownSpec } from '../../../src/cli/output/known-spec.ts'
import { DrainQueue } from '../../../src/cli/session/drain-queue.ts'
import type { LocalSession } from '../../../src/cli/session/local-session.ts'
import type { Lock } from '../../../src/core/cluster/lock.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'

const TARGET = { cluster: 'prod', kubernetes: { context: 'prod' } }
const DRAIN = { ...TARGET, drainNodes: { names: ['w-1'] } }
const REBOOT = { ...TARGET, machines: { provider: 'ssh', nodes: ['w-1'] }, reboot: true, rollout: true }
const [LOCKED, FREE] = [{ findings: [{ code: 'locked' }] }, { findings: [] }]

it.each([
  ['a drain plans again if the holder has ended since its plan', DRAIN, null, FREE],
  ['a drain keeps its refusal if the holder does not end by itself', DRAIN, 'an administrator', LOCKED],
  ['each other job keeps its refusal', REBOOT, null, LOCKED],
])('%s', async (_, request, holder, expected) => {
  const plans = [LOCKED, FREE] as unknown as PlanReport[]
  const queue = new DrainQueue(
    request as RolloutRequest,
    { output: 'text', knownSpec: new KnownSpec() } as GlobalOptions,
  )
  const [plan, read] = [async () => plans.shift() as PlanReport, async () => ({ holder }) as Lock]

  expect(await queue.planInTurn(plan, read, {} as LocalSession)).toBe(expected)
})
