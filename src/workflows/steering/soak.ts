import { ActivityFailure } from '@temporalio/common'
import { failedOf } from '../../api/failures.ts'
import { afterCheck, hasPassed, type SoakCheck, type SoakReport } from '../../core/admission/soak.ts'
import { poolsWithPods } from '../../core/model/batch.ts'
import { DRAIN_POOL } from '../../core/model/node-drain.ts'
import type { GateReading, Soak } from '../../core/model/steering-state.ts'
import { MOST_DONORS } from '../../core/steering/donor.ts'
import { currentStage, positionIn, sayStage } from '../../core/steering/stages.ts'
import { workloadPolicy } from '../../core/workloads/workload.ts'
import { type Rollout, Withdrawn } from '../rollout.ts'
import { SLACK_SECONDS, step } from '../steps.ts'
import { noteUnfitNodes } from '../workloads/note-unfit-nodes.ts'
import { readGates } from './gates.ts'

/** Checks the changed nodes, their workloads and the gates once. Ends the soak if it has passed. */
export async function checkSoak(rollout: Rollout, before: Soak): Promise<void> {
  const { spec, policy, steering, cluster } = rollout
  const { pool } = before
  const stage = sayStage(steering.state, pool)
  const [report, gates] = await Promise.all([readReport(rollout, before, stage), readGates(rollout)])
  const limits = { checkSeconds: policy.checkSeconds, recoverySeconds: workloadPolicy(spec).timeoutSeconds }
  const soak = afterCheck(before, { report, gates, nowMs: Date.now() }, limits)
  steering.soakChecked(soak)
  if (hasPassed(soak)) pass(rollout, soak, gates)
  // An undo takes the changed nodes back by itself.
  else if (soak.failure !== null && policy.onSoakFailure === 'stop') {
    const harmed = rollout.workloads.open(soak.harmed.map(({ id }) => id))
    if (harmed.length > 0) await noteUnfitNodes(rollout, cluster, pool, harmed)
  }
}

function pass(
  { policy, steering, fleet, display }: Rollout,
  { pool, sawPods, observed }: Soak,
  gates: readonly GateReading[],
): void {
  const { state } = steering
  const wasEmpty = !sawPods && pool !== DRAIN_POOL && poolsWithPods(fleet.view).includes(pool)
  const lastSoak = observed && {
    ...observed,
    stage: positionIn(state, pool).index,
    seconds: currentStage(policy, state, pool).soakSeconds,
    gates: gates.map(({ name }) => name),
    wasEmpty,
  }
  steering.passSoak(policy, pool, lastSoak)
  if (wasEmpty)
    display.warn([
      `no workload ran on the changed nodes during the soak of ${sayStage(state, pool)}, so it proves little`,
    ])
}

async function readReport(rollout: Rollout, { pool, donors }: Soak, summary: string): Promise<SoakCheck['report']> {
  const [{ ledger }, { position }, { state }] = [rollout.change.known, rollout.fleet, rollout.steering]
  const { movesNoPods } = currentStage(rollout.policy, state, pool)
  const mayMovePods = donors !== undefined && donors.tried.length < MOST_DONORS && !movesNoPods
  const search = mayMovePods && { donorSearch: { position, tried: donors.tried } }
  const input = { spec: rollout.spec, workloads: ledger.open, changes: ledger.changes, pool, ...search }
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
