import { ActivityFailure } from '@temporalio/common'
import { type FailureType, failedOf } from '../../api/failures.js'
import { withQuestion } from '../../core/admission/approval.js'
import { dependsOnObjects, hasSettledUnread } from '../../core/admission/object-gate.js'
import type { Admission } from '../../core/admission/rule.js'
import { nextCheckMs } from '../../core/admission/soak.js'
import { isOutdated } from '../../core/admission/window.js'
import { withStagesEnded } from '../../core/steering/stages.js'
import type { Rollout } from '../rollout.js'
import { step } from '../steps.js'
import { readMetricGates } from './gates.js'
import { areObjectsDue, readObjectGates } from './object-gates.js'
import { checkSoak } from './soak.js'

const FAILS_AS = {
  soak: 'SoakFailed',
  approval: 'ApprovalTimedOut',
  window: 'WindowTooShort',
  gate: 'GateFailed',
} as const satisfies Record<string, FailureType>

/** Reads the facts that are due, then asks the admission. If a rule of the spec says stop, the rollout fails. */
export async function askAdmission(rollout: Rollout, intent: 'takeSlot' | 'cordon'): Promise<Admission> {
  const { spec, control } = rollout
  if (spec.steering === undefined || rollout.admission('begin').kind === 'stop') return rollout.admission(intent)
  if (intent === 'takeSlot') await advance(rollout)
  await readDueGates(rollout, intent)
  const admission = rollout.admission(intent)
  if (admission.kind === 'stop' && admission.by !== undefined) {
    const { by, why } = admission
    rollout.fail({ node: control.cluster, step: by, type: FAILS_AS[by], message: why, outcome: 'stopped' })
  }
  return admission
}

async function readDueGates(rollout: Rollout, intent: 'takeSlot' | 'cordon'): Promise<void> {
  const first = rollout.admission(intent)
  if (first.kind !== 'yes' && first.by !== 'gate') return
  const facts = rollout.steeringFacts(intent)
  const needsObjects = dependsOnObjects(facts, intent) || facts.state.soak !== null
  if (needsObjects && areObjectsDue(rollout)) await readObjectGates(rollout)
  if (facts.pool !== null && Date.now() >= rollout.control.steering.gatesDueMs) await readMetricGates(rollout)
}

/** Moves from a full stage to its soak, and from there to the approval of the next stage. */
async function advance(rollout: Rollout): Promise<void> {
  const { control, policy } = rollout
  // A rollout that settles a change first brings its machines back. The choice of the next nodes shows when it has.
  if (control.settling === null) control.steering = withStagesEnded(policy, control.steering, () => false)
  const { soak } = control.steering
  const hasSettled = hasSettledUnread(control.steering, Date.now())
  if (soak !== null && (hasSettled || Date.now() >= nextCheckMs(soak, policy.checkSeconds)))
    await checkSoak(rollout, soak)
  control.steering = withQuestion(rollout.steeringFacts('takeSlot'), rollout.id.firstRunId)
  if (policy.windows.length > 0 && isOutdated(control.steering.calendar, Date.now())) await readWindows(rollout)
}

async function readWindows({ control, policy: { windows } }: Rollout): Promise<void> {
  try {
    const calendar = await step('readWindows', { summary: 'the next windows' }, { windows, nowMs: Date.now() })
    control.steering = { ...control.steering, calendar }
  } catch (error) {
    if (!(error instanceof ActivityFailure)) throw error
    // The earlier calendar stays valid for months.
    control.warn([failedOf(error, 'reading the maintenance windows').message])
  }
}
