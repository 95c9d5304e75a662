import type { ApplicationFailure } from '@temporalio/common'
import { failure } from '../../api/failures.ts'
import {
  isSilentSince,
  nextSign,
  sayLastSign,
  sayOwner,
  TAKE_OVER_SILENT,
  withTakeover,
} from '../../core/cluster/lock.ts'
import { type Finding, refusal, sayFinding } from '../../core/findings/finding.ts'
import { type HolderState, isSameRollout, parseHolder, shortRunId } from '../../core/model/holder.ts'
import { isLeftBehind } from '../../core/model/record.ts'
import { capacityOf } from '../../core/safety/health.ts'
import { endRecord } from '../../core/safety/release.ts'
import { inShell } from '../../core/text/shell-word.ts'
import { portErrorKind } from '../../ports/errors.ts'
import type { LeaseRecord, Versioned } from '../../ports/records.ts'
import { readFacts } from '../cluster/facts.ts'
import { defineStep, type Step } from '../run/define-step.ts'
import { updateRecord } from '../run/update-record.ts'

/**
 * Takes the Lease, which prevents two rollouts of a cluster at the same time, even from different Temporal servers. The
 * Lease never expires, because a pause or an outage can last for days. noderoll takes it from another rollout only if
 * that rollout has ended, if `takeOver` specifies it, or if `noderoll run` has watched it stay silent.
 */
export const takeLease = defineStep<'takeLease'>(
  { does: 'take the Lease of', refusedAs: 'ClusterBusy' },
  async ({ takeOver }, step) => {
    const tookOver = await takeIt(step, takeOver)
    await settleLeftBehind(step)
    const silent = tookOver && step.world.ownLock?.silent?.signOfLife
    return { tookOver, ...(silent && { silentOwner: sayOwner(silent) }) }
  },
)

/** Throws `ClusterBusy` if a running rollout holds the Lease (CKS-23), unless `takeOver` specifies that rollout. */
export async function mustNotBeBusy(step: Step, takeOver: string | null): Promise<Versioned<LeaseRecord>> {
  const lease = await step.connections.records.lease(step.attempt.signal)
  const { holder } = lease.value
  if (holder === null || [step.holder, takeOver].some((one) => isSameRollout(holder, one))) return lease
  const state = await stateForTaker(step, lease.value)
  if (state !== 'ended') throw busy(lease.value, state)
  return lease
}

export async function holderState({ world, attempt }: Step, text: string): Promise<HolderState> {
  const holder = parseHolder(text)
  const chain = holder === null ? 'unknown' : await world.executions.chain(holder, attempt.signal)
  return ({ open: 'running', closed: 'ended', unknown: 'unknown' } as const)[chain]
}

/** A silent holder counts as ended, until its next sign of life. */
export async function stateForTaker(step: Step, lease: LeaseRecord): Promise<HolderState> {
  const state = await holderState(step, lease.holder ?? '')
  return state === 'unknown' && isSilentSince(step.world.ownLock?.silent, lease) ? 'ended' : state
}

function takenBy({ holder, world: { ownLock } }: Step, found: LeaseRecord): LeaseRecord {
  const since = new Date().toISOString()
  if (ownLock === undefined) return { holder, since }
  const { owner, silent } = ownLock
  const takeovers = isSilentSince(silent, found) ? withTakeover(found, owner, since) : undefined
  return { holder, since, signOfLife: nextSign(owner, since), takeovers }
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
    await records.writeLease(takenBy(step, found.value), found.version, attempt.signal)
  } catch (error) {
    if (portErrorKind(error) !== 'conflict') throw error
    const now = await records.lease(attempt.signal)
    // The other write was no takeover, for example a new label. Temporal repeats the step, with all its checks.
    if (tookOver && now.value.holder === found.value.holder) throw error
    if (!isSameRollout(now.value.holder, holder)) throw busy(now.value, await holderState(step, now.value.holder ?? ''))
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

/** Offers `--take-over` only if noderoll cannot check the holder. It would harm a rollout that is known to run. */
function busy(lease: LeaseRecord, state: HolderState): ApplicationFailure {
  const ended = 'another rollout held the Lease, but has just ended. Start the rollout again'
  return failure('ClusterBusy', lockedBy(lease, state).map(sayFinding)[0] ?? ended)
}

export function lockedBy({ holder, since, signOfLife }: LeaseRecord, state: HolderState): Finding[] {
  if (holder === null || state === 'ended') return []
  const held = `another rollout has held the Lease since ${since ?? 'an unknown time'}`
  const known = state === 'running' && parseHolder(holder)
  if (known) {
    const reason = `${held}, and is still running (workflow ${known.workflowId}, run ${shortRunId(known.firstRunId)})`
    return [refusal('locked', holder, reason, 'Wait until it has ended, or cancel it')]
  }
  if (signOfLife) {
    const reason = `the cluster is locked by ${sayOwner(signOfLife)}. Last sign of life: ${sayLastSign(signOfLife, Date.now())}`
    return [refusal('lockedByUnknownHolder', holder, reason, TAKE_OVER_SILENT)]
  }
  const remedy = `If it no longer exists, run noderoll release --file SPEC --take-over ${inShell(holder)} (or the workflow releaseCluster with takeOver)`
  return [refusal('lockedByUnknownHolder', holder, `${held}, and this Temporal server does not know it`, remedy)]
}
