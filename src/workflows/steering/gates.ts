import { CancellationScope } from '@temporalio/workflow'
import { failedOf } from '../../api/failures.js'
import { unknownGate } from '../../core/admission/gate.js'
import { sayNames } from '../../core/progress.js'
import type { GateReading } from '../../core/steering/state.js'
import type { Rollout } from '../rollout.js'
import { step } from '../steps.js'

/** No node begins with an older reading of the gates. */
const OLDEST_READING_SECONDS = 60

/** Nodes that ask at the same time share one reading, so the cancellation of one node must not interrupt it. */
export async function readGates(rollout: Rollout): Promise<readonly GateReading[]> {
  const { control } = rollout
  const { gates, checkSeconds } = rollout.policy
  if (gates.length === 0) return []
  const options = { summary: sayNames(gates.map(({ name }) => name)), budgetSeconds: OLDEST_READING_SECONDS }
  rollout.gateReading ??= CancellationScope.nonCancellable(() => step('readGates', options, { gates })).catch(
    (error: unknown) => gates.map((gate) => unknownGate(gate, failedOf(error, 'its query').message)),
  )
  const readings = await rollout.gateReading
  rollout.gateReading = null
  const gatesDueMs = Date.now() + Math.min(checkSeconds, OLDEST_READING_SECONDS) * 1000
  control.steering = { ...control.steering, gates: readings, gatesDueMs }
  return readings
}

/** After a failed last soak, no node is left to change. A repeated rollout must not hide that a gate still fails. */
export async function confirmGates(rollout: Rollout): Promise<void> {
  const open = (await readGates(rollout)).find(({ verdict }) => verdict !== 'pass')
  if (open === undefined) return
  const message = `no node needs a change, but ${open.why}`
  rollout.fail({ node: rollout.control.cluster, step: 'gate', type: 'GateFailed', message, outcome: 'untouched' })
}
