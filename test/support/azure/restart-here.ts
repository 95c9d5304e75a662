import type { NodeJob } from '../../../src/api/activities.ts'
import type { Cohort } from '../../../src/workflows/node/cohort.ts'
import { RollingNode } from '../../../src/workflows/node/rolling-node.ts'
import { failureOf } from '../../../src/workflows/node/step-failed.ts'
import type { Rollout } from '../../../src/workflows/rollout.ts'
import { restart } from '../../../src/workflows/strategies/restart.ts'
import { SPEC } from './saga.ts'

/** Runs the strategy `restart` without Temporal, and returns how it ended. The test must mock `step` with `stepHere`. */
export async function restartHere(job: NodeJob): Promise<string> {
  const nothing = () => undefined
  const spec = { ...SPEC, target: job.target, limits: { ...SPEC.limits, batchSeconds: 65 } }
  const rollout = {
    spec,
    id: job.rollout,
    fleet: { step: nothing },
    display: { warn: nothing },
    mustAdmit: nothing,
    untilCaughtUp: nothing,
  }
  const node = new RollingNode(job.node, { token: job.token } as Cohort, rollout as unknown as Rollout)
  try {
    await restart.takeDown(node)
    await restart.bringUp?.(node)
    return 'done'
  } catch (error) {
    const failed = failureOf(error)
    if (failed.step === 'stop') return `${failed.type} at stop`
    const { kind } = await restart.compensate(node, failed).catch(() => ({ kind: 'broken' }))
    return `${failed.type} at ${failed.step}, ${kind}`
  }
}
