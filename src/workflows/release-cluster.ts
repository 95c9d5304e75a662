import { CancellationScope } from '@temporalio/workflow'
import type { Released } from '../api/activities.ts'
import { failedOf } from '../api/failures.ts'
import { withFields } from '../core/findings/further-fields.ts'
import { withActivityErrors } from './activity-errors.ts'
import { afterTakeover, releaseLease, thisRollout } from './phases/begin.ts'
import { step } from './steps.ts'

/** Time limit for the final cleanup of the cluster, in seconds. */
const RELEASE_SECONDS = 24 * 3600

/**
 * Cleans up after a terminated rollout: uncordons each node if this is safe, and releases the Lease (CKS-24). With
 * `takeOver`, the operator confirms that the holder of the Lease no longer exists.
 */
export const releaseCluster = withActivityErrors(async (spec: unknown, fields?: unknown): Promise<Released> => {
  const request = withFields(spec, fields)
  const rollout = thisRollout()
  const { target, takeOver } = await step('checkTarget', { summary: 'check the request' }, { request })
  const summary = target.cluster
  const found = await step('lookForRelease', { summary }, { target, rollout })
  if (!found.needed) return found.report
  const lease = step('takeLease', { summary }, { target, rollout, takeOver })
  const { tookOver } = await lease.catch(async (error) => {
    // `ClusterBusy` means that another rollout holds the Lease. After any other error, this workflow may hold the
    // Lease, so release it.
    if (failedOf(error, 'taking the Lease').type !== 'ClusterBusy')
      await releaseLease({ target, rollout, putBack: false })
    throw error
  })
  // Release the Lease even after a cancellation. After a takeover, wait first, because the previous holder of the Lease
  // may still change nodes.
  return CancellationScope.nonCancellable(async () => {
    if (tookOver) await afterTakeover()
    return step('release', { summary, budgetSeconds: RELEASE_SECONDS }, { target, rollout, outcome: null })
  })
})
