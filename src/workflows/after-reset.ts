import { ActivityFailure, type ApplicationFailure } from '@temporalio/common'
import { CancellationScope } from '@temporalio/workflow'
import { failedOf, failure, RELEASE_COMMAND, withoutStack } from '../api/failures.ts'
import { batchNodeName } from '../core/model/batch.ts'
import type { RolloutSpec } from '../core/model/spec.ts'
import { sayNames } from '../core/text/lists.ts'
import { thisRollout } from './phases/begin.ts'
import type { RolloutState } from './state/rollout-state.ts'
import { SLACK_SECONDS, step } from './steps.ts'

const FIND_SECONDS = 60

/** All other steps after a reset need Kubernetes, which is down while the only control node is off. */
export async function startLeftApiServer(display: RolloutState['display']): Promise<void> {
  try {
    const options = { summary: 'check whether the only control node is off', budgetSeconds: FIND_SECONDS }
    const job = await step('findLeftApiServer', options, {})
    if (job === null) return
    const { machineSeconds, verifySeconds } = job.spec.limits
    await step(
      'startApiServer',
      { summary: batchNodeName(job.node), budgetSeconds: machineSeconds + verifySeconds },
      job,
    )
  } catch (error) {
    warnOfLeftMachines(display, error)
  }
}

/** The last resort before a hold or the end. It also works if the run after a reset is refused, or has no Lease. */
export async function startLeftMachines(
  { target, limits }: RolloutSpec,
  { requests, display }: RolloutState,
): Promise<void> {
  const options = { summary: target.cluster, budgetSeconds: limits.machineSeconds + SLACK_SECONDS }
  requests.resets.beginStarts()
  try {
    const { started, hasEndedAnother } = await CancellationScope.nonCancellable(() =>
      step('startLeftMachines', options, { target, rollout: thisRollout() }),
    )
    if (hasEndedAnother) requests.resets.noteEndedRollout()
    if (started.length > 0)
      display.warn([`noderoll has started the machines that were off at the reset: ${sayNames(started)}`])
  } catch (error) {
    warnOfLeftMachines(display, error)
  }
}

function warnOfLeftMachines(display: RolloutState['display'], error: unknown): void {
  if (!(error instanceof ActivityFailure)) throw error
  display.warn([`machines can be off since the reset: ${failedOf(error, 'starting the machines').message}`])
}

/** The result of the old rollout would say nothing of the nodes that the newer one has left. */
export function endedNewerRollout(cluster: string): ApplicationFailure {
  const message =
    `Rollout of ${cluster} failed: its reset has terminated a newer rollout, which still holds the Lease. Nodes can stay cordoned. ` +
    `Start the newer rollout again, or run ${RELEASE_COMMAND}`
  return withoutStack(failure('LeaseLost', message))
}
