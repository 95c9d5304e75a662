import { CancellationScope } from '@temporalio/workflow'
import type { RolloutId } from '../../api/activities.js'
import type { RolloutSpec } from '../../core/spec.js'
import type { Control } from '../control.js'
import type { HandedOver } from '../next-run.js'
import { asStepOf, failureOf } from '../node/step-failed.js'
import type { Ending } from '../outcome.js'
import { step } from '../steps.js'
import { withCheckTime } from '../task-steps.js'

/** Opens the changes of a rollout, and takes over what earlier attempts have left. Returns the spec that applies. */
export async function inherit(spec: RolloutSpec, rollout: RolloutId, control: Control): Promise<RolloutSpec> {
  const opened = await step('openChanges', withCheckTime(spec, spec.target.cluster), { spec, rollout })
  const { settling, steering, pods, accepted } = opened.inheritance
  const { approvals } = control.steering
  control.settling = settling
  control.accepted = accepted
  control.steering = { ...control.steering, ...steering, ...(steering.approvals.length === 0 && { approvals }) }
  control.ledger = { ...control.ledger, pools: pods }
  control.warn(opened.warnings)
  return { ...spec, ...opened.spec }
}

/**
 * Opens the changes of a rollout that a release has begun, and tells them what that release has done. Returns how the
 * rollout ends if that fails.
 */
export async function adopt(
  spec: RolloutSpec,
  rollout: RolloutId,
  control: Control,
  done: HandedOver,
): Promise<Ending | null> {
  const { changeLog, steering, ledger, groups } = control
  const { cluster } = spec.target
  const open = () => step('openChanges', { summary: cluster }, { spec, rollout, changedNodes: done.nodes })
  try {
    await asStepOf(cluster, 'plan', CancellationScope.nonCancellable(open))
  } catch (error) {
    return { kind: 'failed', failures: [{ ...failureOf(error), outcome: 'stopped' }] }
  }
  changeLog.add({ kind: 'disturbed', workloads: [...done.workloads, ...ledger.open] })
  for (const { verified } of Object.values(groups))
    for (const machineId of verified) changeLog.add({ kind: 'touched', machineId })
  // A release knows only how many nodes its stages have had.
  for (const [pool, { index, done: count }] of Object.entries(steering.pools))
    for (let place = 0; place < count; place++)
      changeLog.add({ kind: 'touched', pool, machineId: `#${place}`, stage: index })
  return null
}
