import type { Owed } from '../../api/changes.js'
import { isMetricGate, type MetricGate } from '../../core/steering/gate.js'
import { currentStage, withSoak } from '../../core/steering/stages.js'
import { completeGroups } from '../new-nodes.js'
import { repeatHook } from '../node/hooks.js'
import { asStepOf, failureOf } from '../node/step-failed.js'
import { type Rollout, Withdrawn } from '../rollout.js'
import { readMetricGates } from '../steering/gates.js'
import { step } from '../steps.js'
import { confirmWorkloads } from '../workloads/recovery.js'

/**
 * The first half of a proof, before the soaks: each new machine is verified, and each hook has heard of its node.
 * Returns null if the rollout must end. No node may be in progress.
 */
export function finishMachines(rollout: Rollout): Promise<Owed | null> {
  return asProof(rollout, async () => {
    const { spec, id, control } = rollout
    await asStepOf(control.cluster, 'verify', rollout.storeChange())
    const reading = step('readChanges', { summary: control.cluster }, { spec, rollout: id })
    const owed = await asStepOf(control.cluster, 'verify', reading)
    const [message] = owed.uncleared
    if (message !== undefined)
      rollout.fail({ node: control.cluster, step: 'verify', type: 'VerifyFailed', message, outcome: 'untouched' })
    else if (owed.hasGroups) await completeGroups(rollout)
    for (const hook of owed.hooks) if (rollout.ending.kind === 'done') await repeatHook(rollout, hook)
    return owed
  })
}

/** Begins the next soak that a failure demands, whatever the stages of this spec say. */
export function beginOwedSoak({ control, policy }: Rollout): void {
  const { settling, steering } = control
  const [owed, ...soaks] = settling?.soaks ?? []
  if (settling === null || owed === undefined || steering.soak !== null) return
  control.settling = { ...settling, soaks }
  const seconds = Math.max(owed.seconds, currentStage(policy, steering, owed.pool).soakSeconds)
  control.steering = withSoak(steering, owed.pool, seconds)
}

/** The second half, after the soaks: the changed nodes and their workloads run, and the queries of a failure pass. */
export async function passesChecks(rollout: Rollout, { hasTraces }: Owed): Promise<boolean> {
  const passed = await asProof(rollout, async () => {
    const { settling, ledger } = rollout.control
    await confirmGates(rollout, settling?.gates.filter(isMetricGate) ?? [])
    const hasWork = hasTraces || ledger.open.length + ledger.changes.nodes.length > 0
    if (hasWork && rollout.ending.kind === 'done') await confirmWorkloads(rollout)
    return true
  })
  return passed !== null
}

async function confirmGates(rollout: Rollout, gates: readonly MetricGate[]): Promise<void> {
  if (gates.length === 0) return
  const readings = await readMetricGates(rollout)
  const open = readings.find(({ name, verdict }) => verdict !== 'pass' && gates.some((gate) => gate.name === name))
  if (open === undefined) return
  const message = `${open.why}. An earlier rollout of this change stopped at this gate`
  rollout.fail({ node: rollout.control.cluster, step: 'gate', type: 'GateFailed', message, outcome: 'stopped' })
}

/** A pause does not interrupt a proof, but each kind of cancel does. */
async function asProof<T>(rollout: Rollout, steps: () => Promise<T>): Promise<T | null> {
  const wouldSucceed = (): boolean => rollout.ending.kind === 'done'
  if (!wouldSucceed()) return null
  try {
    const result = await rollout.whileAdmitted('takeDown', steps, wouldSucceed)
    return wouldSucceed() ? result : null
  } catch (error) {
    if (error instanceof Withdrawn) return null
    const failed = failureOf(error)
    // A node that has failed its verification is already recorded.
    if (wouldSucceed()) rollout.fail({ ...failed, outcome: 'stopped' })
    return null
  }
}
