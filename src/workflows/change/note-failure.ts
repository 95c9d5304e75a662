import type { FailureType } from '../../api/failures.ts'
import { failureIdOf } from '../../core/model/change.ts'
import { reasonOf } from '../../core/remedies/causes.ts'
import { currentStage } from '../../core/steering/stages.ts'
import type { BatchFailure } from '../outcome.ts'
import type { Rollout } from '../rollout.ts'
import { openGates } from '../steering/gates.ts'

const LONGEST_MESSAGE = 1_000
/** A check has found damage. */
const OF_CHECKS: readonly FailureType[] = ['VerifyFailed', 'WorkloadsUnhealthy', 'SoakFailed', 'GateFailed']
/** The change of a machine had begun. */
const AFTER_ACT: readonly BatchFailure['outcome'][] = [
  'failed',
  'asBefore',
  'healthy',
  'unmarked',
  'givenBack',
  'hookOwed',
]

/**
 * Tells the open changes that this rollout has failed, if they can be the cause. A blocked drain or a missing approval
 * is no failure of the change.
 */
export function noteFailure(rollout: Rollout): void {
  const { ending, change, steering, fleet, cluster, policy } = rollout
  const failures = ending.kind === 'failed' ? ending.failures : []
  const cause = failures.find(({ type, outcome }) => OF_CHECKS.includes(type) || AFTER_ACT.includes(outcome))
  const { soak, hasChanged } = steering.state
  const isOfGate = cause?.type === 'GateFailed'
  if (cause === undefined || (isOfGate && !hasChanged && soak === null && !change.isSettling)) return
  const workloads = [...rollout.workloads.failed, ...(soak?.harmed.map(({ id }) => id) ?? [])]
  const failure = {
    ...(workloads.length > 0 && { workloads }),
    ...(cause.checks && { checks: cause.checks }),
    id: failureIdOf(rollout.id),
    type: cause.type,
    message: reasonOf({ ...cause, reason: cause.message }, cluster).slice(0, LONGEST_MESSAGE),
    at: new Date().toISOString(),
    nodes: failures.filter(({ outcome }) => AFTER_ACT.includes(outcome)).map(({ node }) => node),
    soakSeconds: null,
    gates: isOfGate || cause.type === 'SoakFailed' ? openGates(rollout) : [],
  }
  const excluded = rollout.spec.job?.task?.exclude
  change.apply({
    kind: 'failed',
    failure,
    ...(fleet.batch && { blamed: fleet.batch.pool }),
    ...(excluded && { excluded }),
  })
  if (soak === null) return
  const soakSeconds = Math.max(currentStage(policy, steering.state, soak.pool).soakSeconds, soak.leftMs / 1000)
  const underPods = soak.harmed.flatMap(({ id, failsOnChanged }) => (failsOnChanged ? id : []))
  const hadPods = soak.sawPods || underPods.length > 0
  change.apply({
    kind: 'failed',
    pool: soak.pool,
    blamed: soak.pool,
    failure: { ...failure, soakSeconds, ...(hadPods && { underPods }) },
  })
}
