import { ActivityFailure } from '@temporalio/common'
import { failedOf } from '../../api/failures.js'
import { afterCheck, hasPassed, type SoakCheck, type SoakReport } from '../../core/admission/soak.js'
import { sayStage, withSoakPassed } from '../../core/steering/stages.js'
import type { Soak } from '../../core/steering/state.js'
import { workloadPolicy } from '../../core/workloads/workload.js'
import { type Rollout, Withdrawn } from '../rollout.js'
import { SLACK_SECONDS, step } from '../steps.js'
import { readGates } from './gates.js'

/** Checks the changed nodes, their workloads and the gates once. Ends the soak if it has passed. */
export async function checkSoak(rollout: Rollout, before: Soak): Promise<void> {
  const { spec, policy, control } = rollout
  const { pool } = before
  const stage = sayStage(control.steering, pool)
  const [report, gates] = await Promise.all([readReport(rollout, pool, stage), readGates(rollout)])
  const limits = { checkSeconds: policy.checkSeconds, recoverySeconds: workloadPolicy(spec).timeoutSeconds }
  const soak = afterCheck(before, { report, gates, nowMs: Date.now() }, limits)
  control.steering = hasPassed(soak) ? withSoakPassed(policy, control.steering, pool) : { ...control.steering, soak }
  const isWorkerPool = control.view.counts.some((one) => one.pool === pool && one.type === 'worker')
  if (hasPassed(soak) && !soak.sawPods && isWorkerPool)
    control.warn([
      `no workload ran on the changed nodes during the soak of ${stage}. With more nodes in the stage, the first nodes get the pods of the later ones`,
    ])
}

async function readReport(rollout: Rollout, pool: string, summary: string): Promise<SoakCheck['report']> {
  const { open, changes } = rollout.control.ledger
  const input = { spec: rollout.spec, workloads: open, changes, pool }
  const check = async (): Promise<SoakReport> => {
    await rollout.storeChange()
    return step('checkSoak', { summary, budgetSeconds: SLACK_SECONDS }, input)
  }
  try {
    // A pause does not interrupt this check, but each kind of cancel does.
    return await rollout.whileAdmitted('takeDown', check, () => rollout.ending.kind === 'done')
  } catch (error) {
    if (!(error instanceof ActivityFailure || error instanceof Withdrawn)) throw error
    return { unknown: failedOf(error, 'the check of the nodes').message }
  }
}
