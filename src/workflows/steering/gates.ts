import { CancellationScope } from '@temporalio/workflow'
import { failedOf } from '../../api/failures.js'
import { unknownGate } from '../../core/admission/gate.js'
import { sayNames } from '../../core/progress.js'
import type { Gate } from '../../core/steering/policy.js'
import type { GateReading } from '../../core/steering/state.js'
import type { Rollout } from '../rollout.js'
import { step } from '../steps.js'

/** No node begins with an older reading of the gates. */
const OLDEST_READING_SECONDS = 60

/** The gate of a failure counts until it has passed, even if this spec has changed or removed it. */
export function gatesInForce({ policy, control, isRepairing }: Rollout): Gate[] {
  const owed = control.settling?.gates ?? []
  return isRepairing ? [] : [...owed, ...policy.gates.filter(({ name }) => !owed.some((gate) => gate.name === name))]
}

/** Nodes that ask at the same time share one reading, so the cancellation of one node must not interrupt it. */
export async function readGates(rollout: Rollout): Promise<readonly GateReading[]> {
  const { control } = rollout
  const { checkSeconds } = rollout.policy
  const gates = gatesInForce(rollout)
  if (gates.length === 0) {
    control.steering = { ...control.steering, gates: [] }
    return []
  }
  const options = { summary: sayNames(gates.map(({ name }) => name)), budgetSeconds: OLDEST_READING_SECONDS }
  rollout.gateReading ??= CancellationScope.nonCancellable(() => step('readGates', options, { gates })).catch(
    (error: unknown) => gates.map((gate) => unknownGate(gate, failedOf(error, 'its query').message)),
  )
  const all = await rollout.gateReading
  rollout.gateReading = null
  const isWaived = ({ name }: GateReading): boolean => control.steering.waivedGates.includes(name)
  const readings = all.filter((reading) => reading.verdict === 'pass' || !isWaived(reading))
  const names = readings.filter(isWaived).map(({ name }) => name)
  if (names.length > 0) control.changeLog.add({ kind: 'gatesPassed', names })
  const waivedGates = control.steering.waivedGates.filter((name) => !names.includes(name))
  const gatesDueMs = Date.now() + Math.min(checkSeconds, OLDEST_READING_SECONDS) * 1000
  control.steering = { ...control.steering, gates: readings, gatesDueMs, waivedGates }
  return readings
}
