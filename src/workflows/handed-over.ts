import type { RolloutId } from '../api/activities.ts'
import type { RolloutResult } from '../api/results.ts'
import type { RolloutSpec } from '../core/model/spec.ts'
import { noteFailure } from './change/note-failure.ts'
import { lastErrorOf, resultOf } from './outcome.ts'
import { releaseLease } from './phases/begin.ts'
import { release } from './phases/release.ts'
import { Rollout } from './rollout.ts'
import { Scheduler } from './scheduler.ts'
import { startingCommand } from './starter.ts'
import type { RolloutState } from './state/rollout-state.ts'
import { SHORT_SECONDS, step } from './steps.ts'

/**
 * Ends a rollout that an older generation has begun, like a cancel. Only its history knew which nodes it had chosen. So
 * it finishes the machines in progress, and begins no other. No check of the settings may keep those machines off.
 */
export async function finishHandedOver(spec: RolloutSpec, id: RolloutId, state: RolloutState): Promise<RolloutResult> {
  const { target, limits } = spec
  state.display.monitor.skipStart()
  // The only control node may be off.
  const budgetSeconds = limits.machineSeconds + limits.verifySeconds + SHORT_SECONDS
  const input = { spec, rollout: id, command: startingCommand() }
  const left = await step('readHandOver', { summary: target.cluster, budgetSeconds }, input)
  if (left === null) {
    await releaseLease({ target, rollout: id, putBack: true }, limits.releaseSeconds)
    const ending = { kind: 'cancelled', natively: false } as const
    state.display.explainEnd(lastErrorOf(ending, state, target.cluster))
    return resultOf(spec, ending, state, null)
  }

  state.change.inherit(left.inheritance)
  const rollout = new Rollout({ ...spec, ...left.spec }, id, state)
  await Scheduler.run(rollout, (scheduler) => scheduler.catchUpWithReset(left.inProgress))
  noteFailure(rollout)
  return release(rollout, rollout.ending, null)
}
