import { CancellationScope } from '@temporalio/workflow'
import type { RolloutId } from '../../api/activities.js'
import type { RolloutSpec } from '../../core/model/spec.js'
import type { HandedOver } from '../next-run.js'
import { asStepOf, failureOf } from '../node/step-failed.js'
import type { Ending } from '../outcome.js'
import type { Rollout } from '../rollout.js'
import { startingCommand } from '../starter.js'
import type { RolloutState } from '../state/rollout-state.js'
import { step } from '../steps.js'
import { withCheckTime } from '../task-steps.js'

/** Opens the changes of a rollout, and takes over what earlier attempts have left. Returns the spec that applies. */
export async function inherit(spec: RolloutSpec, rollout: RolloutId, state: RolloutState): Promise<RolloutSpec> {
  const opened = await step('openChanges', withCheckTime(spec, spec.target.cluster), {
    spec,
    rollout,
    command: startingCommand(),
  })
  state.change.inherit(opened.inheritance)
  state.fleet.consider(opened.considered)
  state.display.warn(opened.warnings)
  return { ...spec, ...opened.spec }
}

/**
 * Opens the changes of a rollout that a release has begun, and tells them what that release has done. Returns how the
 * rollout ends if that fails.
 */
export async function adopt(
  { spec, id: rollout, cluster, change, spares }: Rollout,
  done: HandedOver,
): Promise<Ending | null> {
  const { steering, ledger } = change.known
  const open = () => step('openChanges', { summary: cluster }, { spec, rollout, changedNodes: done.nodes })
  try {
    await asStepOf(cluster, 'plan', CancellationScope.nonCancellable(open))
  } catch (error) {
    return { kind: 'failed', failures: [{ ...failureOf(error), outcome: 'stopped' }] }
  }
  change.apply({ kind: 'disturbed', workloads: [...done.workloads, ...ledger.open] })
  const recovered = done.workloads.filter(({ id }) => !ledger.open.some((one) => one.id === id))
  change.observe({ kind: 'recovered', ids: recovered.map(({ id }) => id) })
  for (const machineId of spares.verified) change.apply({ kind: 'touched', machineId })
  // A release knows only how many nodes its stages have had.
  for (const [pool, { index, done: count }] of Object.entries(steering.pools))
    for (let place = 0; place < count; place++)
      change.apply({ kind: 'touched', pool, machineId: `#${place}`, stage: index })
  return null
}
