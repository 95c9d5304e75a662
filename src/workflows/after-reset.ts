import { ActivityFailure, TemporalFailure } from '@temporalio/common'
import { CancellationScope } from '@temporalio/workflow'
import { failedOf } from '../api/failures.js'
import type { RolloutResult } from '../api/results.js'
import { sayNames } from '../core/progress.js'
import type { RolloutSpec } from '../core/spec.js'
import { thisRollout } from './phases/begin.js'
import { SLACK_SECONDS, step } from './steps.js'

/** The last resort before a hold or the end. Returns its warnings. */
export async function startLeftMachines({ target, limits }: RolloutSpec): Promise<string[]> {
  const options = { summary: target.cluster, budgetSeconds: limits.machineSeconds + SLACK_SECONDS }
  try {
    const started = await CancellationScope.nonCancellable(() =>
      step('startLeftMachines', options, { target, rollout: thisRollout() }),
    )
    if (started.length === 0) return []
    return [`After the reset, noderoll has started ${sayNames(started)}. A rollout must still finish these nodes`]
  } catch (error) {
    if (!(error instanceof ActivityFailure)) throw error
    return [`After the reset, machines can be off: ${failedOf(error, 'starting the machines').message}`]
  }
}

/** Lets no machine stay off, even if the run after a reset is refused or has no Lease. Adds the warnings to its end. */
export async function endAfterReset<End extends RolloutResult | TemporalFailure>(
  spec: RolloutSpec,
  end: End,
): Promise<End> {
  const warnings = await startLeftMachines(spec)
  if (!(end instanceof TemporalFailure)) return { ...end, warnings: [...end.warnings, ...warnings] }
  if (warnings.length > 0) end.message = [end.message.replace(/\.$/, ''), ...warnings].join('. ')
  return end
}
