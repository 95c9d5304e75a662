// Only a retry that version 0.10.0 has begun owes trials. Its history needs these steps.

import { workloadPolicy } from '../../core/workloads/workload.js'
import { asStepOf, StepFailed } from '../node/step-failed.js'
import type { Rollout } from '../rollout.js'
import { untilWindowOpens } from '../steering/hold.js'
import { SLACK_SECONDS, step } from '../steps.js'
import { brokenStep, failRolloutOnError } from './recovery.js'

/** A wait for the workload, its start on the changed node, and the time for which it must run there. */
const TIMEOUTS_PER_ROUND = 5

/** Tries the next workloads of an earlier failure. As with a node, only `cancel --now` leaves a trial unfinished. */
export async function tryFailedWorkloads(rollout: Rollout): Promise<void> {
  await failRolloutOnError(rollout, () => rollout.whileAdmitted('takeDown', () => tryNext(rollout)))
}

export function owesTrials({ change }: Rollout): boolean {
  return Boolean(change.known.settling?.trials?.length)
}

async function tryNext(rollout: Rollout): Promise<void> {
  const { spec, id, cluster, change, display, workloads } = rollout
  const [owed] = change.known.settling?.trials ?? []
  if (owed === undefined) return
  await untilWindowOpens(rollout, owed.pool)
  if (!rollout.admits('begin')) return

  const budgetSeconds = TIMEOUTS_PER_ROUND * workloadPolicy(spec).timeoutSeconds + SLACK_SECONDS
  const options = { summary: `the workloads that have failed in pool ${owed.pool}`, budgetSeconds }
  const input = { spec, rollout: id, changes: change.known.ledger.changes, ...owed }
  const tried = await asStepOf(cluster, 'recovery', step('tryWorkloads', options, input))
  display.enter(display.phase)
  if (tried.kind === 'broken') {
    // The trial then stands in for that soak, also for `onSoakFailure`.
    const owesSoak = change.known.settling?.soaks.some(({ pool }) => pool === owed.pool)
    const { failed } = brokenStep(workloads, cluster, tried)
    throw new StepFailed(owesSoak ? { ...failed, step: 'soak', type: 'SoakFailed' } : failed)
  }
  display.warn(tried.warnings)
  change.observe({ kind: 'tried', ids: tried.ids })
}
