import type { ApplicationFailure } from '@temporalio/common'
import { failure } from '../../api/failures.js'
import { isSameRollout, parseHolder } from '../../core/holder.js'
import { isLeftBehind } from '../../core/record.js'
import { capacityOf } from '../../core/safety/health.js'
import { endRecord } from '../../core/safety/release.js'
import { portErrorKind } from '../../ports/errors.js'
import type { LeaseRecord, Versioned } from '../../ports/records.js'
import { defineStep, type Step } from '../run/define-step.js'
import { readFacts } from './facts.js'
import { updateRecord } from './update-record.js'

/**
 * Takes the Lease, which prevents two rollouts of a cluster at the same time, even from different Temporal servers. The
 * Lease never expires, because a pause or an outage can last for days. noderoll takes it from another rollout only if
 * that rollout has ended, or if `takeOver` specifies that rollout.
 */
export const takeLease = defineStep<'takeLease'>(
  { does: 'take the Lease of', refusedAs: 'ClusterBusy' },
  async ({ takeOver }, step) => {
    const tookOver = await takeIt(step, takeOver)
    await settleLeftBehind(step)
    return { tookOver }
  },
)

/** Throws `ClusterBusy` if a running rollout holds the Lease (CKS-23), unless `takeOver` specifies that rollout. */
export async function mustNotBeBusy(step: Step, takeOver: string | null): Promise<Versioned<LeaseRecord>> {
  const lease = await step.connections.records.lease(step.attempt.signal)
  const { holder } = lease.value
  if (holder === null || [step.holder, takeOver].some((one) => isSameRollout(holder, one))) return lease
  if (!(await isGone(step, holder))) throw busy(lease.value)
  return lease
}

/** True if the rollout in `text` has ended. False if it is on another Temporal server: noderoll cannot check it. */
export async function isGone({ world, attempt }: Step, text: string): Promise<boolean> {
  const holder = parseHolder(text)
  return holder !== null && (await world.executions.chain(holder, attempt.signal)) === 'closed'
}

async function takeIt(step: Step, takeOver: string | null): Promise<boolean> {
  const { attempt, holder } = step
  const { records } = step.connections
  const found = await records.lease(attempt.signal)
  // In a retry, return true: the earlier attempt may have taken the Lease from another rollout. The workflow then waits
  // until that rollout can send no more requests.
  if (isSameRollout(found.value.holder, holder)) return !attempt.isFirst
  const tookOver = found.value.holder !== null
  if (tookOver) await mustNotBeBusy(step, takeOver)
  attempt.mayStillAct()
  try {
    await records.writeLease({ holder, since: new Date().toISOString() }, found.version, attempt.signal)
  } catch (error) {
    if (portErrorKind(error) !== 'conflict') throw error
    const now = await records.lease(attempt.signal)
    if (!isSameRollout(now.value.holder, holder)) throw busy(now.value)
  }
  return tookOver
}

/** If an earlier rollout ended without its cleanup, changes the cluster state from `Updating` to `Alert` (CKS-07). */
async function settleLeftBehind(step: Step): Promise<void> {
  const { connections, attempt, holder } = step
  const { value } = await connections.records.read(attempt.signal)
  if (!isLeftBehind(value, holder)) return
  const { members } = await readFacts(step, [], 'now')
  const capacity = capacityOf(members.map((member) => member.machine))
  const unfinished = ['the last rollout ended without its final cleanup']
  await updateRecord(step, (record) =>
    isLeftBehind(record, holder) ? endRecord(record, unfinished, capacity, null) : record,
  )
}

export function busy({ holder, since }: LeaseRecord): ApplicationFailure {
  if (holder === null)
    return failure('ClusterBusy', 'another rollout held the Lease, but has just released it. Start the rollout again')
  return failure(
    'ClusterBusy',
    `another rollout has held the Lease since ${since ?? 'an unknown time'}: ${holder}. ` +
      'Wait until that rollout has ended, or cancel it with noderoll cancel. If that rollout no longer exists, run ' +
      `noderoll release --file SPEC --take-over '${holder}' (or the workflow releaseCluster with {"takeOver": ${JSON.stringify(holder)}})`,
  )
}
