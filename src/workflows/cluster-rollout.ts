import { TemporalFailure } from '@temporalio/common'
import { allHandlersFinished, CancellationScope, condition } from '@temporalio/workflow'
import { failedOf } from '../api/failures.js'
import type { RolloutResult } from '../api/results.js'
import { jobFieldsOf } from '../core/findings/further-fields.js'
import type { RolloutSpec } from '../core/model/spec.js'
import { withActivityErrors } from './activity-errors.js'
import { endedNewerRollout, startLeftMachines } from './after-reset.js'
import { adopt } from './change/inherit.js'
import { type HandedOver, type NextRun, readNextRun } from './next-run.js'
import { begin, thisRollout } from './phases/begin.js'
import { release, releaseAfterStoring } from './phases/release.js'
import { handleRequests } from './requests.js'
import { rollCluster } from './roll-cluster.js'
import { Rollout } from './rollout.js'
import type { Display } from './state/display.js'
import { stateFrom } from './state/rollout-state.js'
import { forStarter } from './stop-message.js'

/**
 * Rolls the nodes of one cluster. `request` is the spec (docs/reference/spec.md). Fails with a `FailureType`. After
 * continue-as-new, the second argument contains the checked spec and the state of the rollout.
 */
export const currentRollout = withActivityErrors(
  async (request: unknown, next: NextRun | null = null): Promise<RolloutResult> => {
    const {
      spec,
      state: carried,
      handedOver,
    } = next === null ? { spec: null, state: { jobFields: jobFieldsOf(request) } } : readNextRun(next)
    const cluster = spec?.target.cluster ?? clusterIn(request)
    const state = stateFrom(cluster, carried)
    const { display } = state
    handleRequests(state)
    display.monitor.start(spec)
    display.enter('starting')
    const id = thisRollout()
    let checked = spec
    const onChecked = (asked: RolloutSpec): void => {
      checked = asked
    }
    const { resets } = state.requests
    try {
      const result = await run(new Rollout(spec ?? (await begin(request, id, state, onChecked)), id, state), handedOver)
      if (checked && resets.mayHaveLeftMachines) await startLeftMachines(checked, state)
      if (resets.hasEndedAnother) throw endedNewerRollout(cluster)
      await end(display, result)
      return result
    } catch (error) {
      // Rethrow continue-as-new and bugs. They do not end the rollout.
      if (!(error instanceof TemporalFailure)) throw error
      if (checked && resets.mayHaveLeftMachines) await startLeftMachines(checked, state)
      if (display.phase === 'starting') display.explainEnd(failedOf(error, 'the start of the rollout').message)
      await end(display, error)
      throw forStarter(error, cluster, display.reader)
    }
  },
)

async function run(rollout: Rollout, handedOver: HandedOver | undefined): Promise<RolloutResult> {
  if (!rollout.spec.rollout) return releaseAfterStoring(rollout)
  const failed = handedOver && (await adopt(rollout, handedOver))
  return failed ? release(rollout, failed, null) : rollCluster(rollout)
}

/** Shows the phase `ended`, starts the last notification, and answers all pending updates. */
async function end(display: Display, how: RolloutResult | TemporalFailure): Promise<void> {
  display.end(how)
  await CancellationScope.nonCancellable(() => condition(() => allHandlersFinished() && display.monitor.isIdle))
}

/** Returns the cluster name to show before the spec has been checked. */
function clusterIn(request: unknown): string {
  const named = typeof request === 'object' && request !== null && 'cluster' in request ? request.cluster : null
  return typeof named === 'string' ? named.slice(0, 63) : 'a cluster'
}
