import type { ApplicationFailure } from '@temporalio/common'
import type { Released, ReleaseInput } from '../api/activities.ts'
import { type Failed, failure, RELEASE_COMMAND, withoutStack } from '../api/failures.ts'
import type { FailedNode, RolloutResult } from '../api/results.ts'
import type { Reader } from '../core/findings/reader.ts'
import { safestFirst } from '../core/findings/remedy.ts'
import type { PoolCounts, Skip } from '../core/model/batch.ts'
import type { ChangedHost } from '../core/model/changed-host.ts'
import { skippedIn } from '../core/model/progress.ts'
import type { ErrorKind, LastError } from '../core/model/record.ts'
import { isRolled, type RolloutSpec } from '../core/model/spec.ts'
import { outagesOf } from '../core/outages/outage-sums.ts'
import { nextSteps } from '../core/remedies/again.ts'
import { causesOf, sayCause } from '../core/remedies/causes.ts'
import { UNDO } from '../core/remedies/for-changes.ts'
import { sayAim, stopOf } from '../core/remedies/stop.ts'
import { waysOut } from '../core/remedies/ways-out.ts'
import { bounded, counted, sayNames } from '../core/text/lists.ts'
import { withoutFullStop } from '../core/text/sentences.ts'
import { startingCommand } from './starter.ts'
import type { RolloutState } from './state/rollout-state.ts'
import { stopFailure } from './stop-message.ts'

/** The state in which noderoll left a failed node, as text for operators. */
const OUTCOMES = {
  untouched: 'this step changed no node',
  stopped: 'noderoll changed no more nodes',
  undone: 'noderoll restored the old settings, and the changed nodes run with them again',
  notUndone: 'the undo is not complete',
  putBack: 'evicted pods stay on their new nodes',
  left: 'noderoll could not restore every node. Check the nodes that are still cordoned',
  asBefore: 'noderoll restored the old settings, and the node is back in service',
  healthy: 'the node has passed its checks, and is back in service',
  quarantined:
    'the node is in quarantine and stays cordoned. Remove what blocks its drain, then start the rollout again',
  givenBack: 'the machine runs with the new settings, and the node is back in service',
  hookOwed: 'an earlier rollout owes this call, so noderoll changed no more nodes',
  unmarked:
    'noderoll could not write the annotation noderoll.io/failure. At the end of the rollout, noderoll uncordons the node only if it is healthy',
  failed: 'the node stays cordoned',
}

/** The failure of a step, and the names of its nodes. */
export interface FailedStep extends Failed {
  readonly node: string
  readonly step: string
  readonly applied?: ChangedHost | undefined
}

export interface BatchFailure extends FailedStep {
  readonly outcome: keyof typeof OUTCOMES
  /** State of the machine. Only set if `outcome` is `failed`. */
  readonly machine?: string | null
  /** False for a machine without a Node, such as an etcd host. noderoll cannot cordon it. */
  readonly hasNode?: boolean
}

/** How the batches of a rollout ended. */
export type Ending =
  | { readonly kind: 'done' }
  | { readonly kind: 'cancelled'; readonly natively: boolean }
  | { readonly kind: 'failed'; readonly failures: readonly BatchFailure[] }

const ERROR_KIND: Readonly<Record<Ending['kind'], ErrorKind>> = {
  done: 'leftOut',
  cancelled: 'cancel',
  failed: 'failure',
}

/** Returns why the rollout stopped and which nodes it skipped (CKS-21, CKS-25). */
export function lastErrorOf(
  ending: Ending,
  { requests: { cancel }, fleet: { view } }: RolloutState,
  cluster: string,
): LastError {
  const failures = ending.kind === 'failed' ? ending.failures : []
  const quarantined = view.quarantined.filter(({ name }) => !failures.some(({ node }) => node === name))
  const reasons: string[] = []
  if (ending.kind === 'cancelled') {
    const by = ending.natively ? 'a Temporal client' : (cancel.by ?? 'the signal "cancel"')
    reasons.push(`cancelled by ${by} at ${cancel.at ?? new Date().toISOString()}`)
  }
  reasons.push(...causesOf(failures.map(failedNode), cluster).map(sayCause))
  if (view.skipped.length > 0) reasons.push(`skipped: ${saySkips(view.skipped, skippedIn(view))}`)
  if (quarantined.length > 0) reasons.push(`still in quarantine: ${saySkips(quarantined, quarantined.length)}`)
  if (reasons.length === 0) return { lastError: null }
  return { lastError: reasons.join('. '), lastErrorKind: ERROR_KIND[ending.kind] }
}

export function stopSoFar(
  ending: Ending,
  { outages, description }: RolloutState['display'],
): NonNullable<ReleaseInput['stop']> {
  const failures = ending.kind === 'failed' ? ending.failures : []
  return {
    failed: bounded(failures.map(failedNode)),
    remedies: safestFirst(failures.flatMap((one) => one.remedies ?? [])),
    outages: outages && outagesOf(outages),
    aim: sayAim(description),
  }
}

function saySkips(skips: readonly Skip[], count: number): string {
  return sayNames(
    skips.map(({ name, why }) => `${name} (${why})`),
    10,
    count,
  )
}

/** Builds the result of the workflow. `released` is the final state of the cluster, or null if it is unknown. */
export function resultOf(
  { target, only, job }: RolloutSpec,
  ending: Ending,
  { fleet, display, change: { known } }: RolloutState,
  released: Released | null,
): RolloutResult {
  const found = released?.pools ?? fleet.view.counts.map((counts) => ({ ...counts, settings: null }))
  const counted =
    job?.reboot || job?.task ? found.map((pool) => withOpenReboots(pool, fleet.view.counts, released)) : found
  const pools = counted.map((pool) => (isRolled(only, pool.pool) ? pool : { ...pool, rolled: false as const }))
  const warnings = ending.kind === 'done' ? display.warningsAfterSuccess : display.warnings
  const [{ added, deleted }, { accepted }, change] = [fleet, known, display.description]
  return {
    cluster: target.cluster,
    outcome: ending.kind,
    state: released?.state ?? null,
    done: fleet.undoing?.done ?? fleet.done,
    ...(change && { change }),
    ...(deleted.count > 0 && { deleted }),
    ...(added.count > 0 && { added }),
    ...(fleet.undoing && { undone: fleet.done }),
    skipped: bounded(fleet.view.skipped),
    failed: ending.kind === 'failed' ? bounded(ending.failures.map(failedNode)) : [],
    leftCordoned: released?.leftCordoned ?? [],
    pools,
    warnings: bounded([...pools.flatMap(leftOut), ...(released?.surplus ?? []), ...warnings]),
    ...(ending.kind === 'done' && display.lostPods.length > 0 && { lostPods: display.lostPods }),
    ...(ending.kind === 'done' && display.namedLoss),
    ...(display.tests.soFar.nodes && { testPod: display.tests.soFar.nodes }),
    capacity: released?.capacity ?? null,
    lastError: released?.lastError ?? display.error.lastError,
    ...(released?.openChanges && { openChanges: released.openChanges }),
    ...(accepted.length > 0 && { accepted }),
    ...(known.steering.approvals.length > 0 && { approvals: known.steering.approvals }),
  }
}

/** The final cleanup compares only settings, so it does not know which machines still need their reboot or task. */
function withOpenReboots<Pool extends PoolCounts>(
  pool: Pool,
  counts: readonly PoolCounts[],
  released: Released | null,
): Pool {
  // A rollout has no counts of its own before its first choice.
  const stored = released?.openChanges?.flatMap((one) => (one.pool === pool.pool ? (one.remaining ?? 0) : [])) ?? []
  const open = counts.find((one) => one.pool === pool.pool)?.outOfDate ?? Math.max(0, ...stored)
  return { ...pool, outOfDate: Math.max(pool.outOfDate, open) }
}

/** Warns about out-of-date machines in a pool that this rollout did not include (CKS-29). */
function leftOut({ pool, outOfDate, rolled }: PoolCounts): string[] {
  if (rolled !== false || outOfDate === 0) return []
  const machines = outOfDate === 1 ? '1 machine is' : `${outOfDate} machines are`
  return [`this rollout did not include pool ${pool}: ${machines} still out of date`]
}

/** Builds the error of a failed rollout. The message explains what to do, and the details contain the whole result. */
export function rolloutFailure(
  result: RolloutResult,
  failures: readonly BatchFailure[],
  reader: Reader,
): ApplicationFailure {
  const ofSteps = failures.flatMap((one) => (one.outcome === 'notUndone' ? UNDO : (one.remedies ?? [])))
  const remedies = waysOut(result, ofSteps)
  const command = startingCommand()
  // A program that has started the rollout repeats it by itself, and may run each command that it finds.
  const whole = { ...result, remedies: command ? nextSteps({ ...result, remedies }, command) : remedies }
  const stop = stopOf({ ...whole, remedies: nextSteps(whole) })
  const skipped = sayNames(result.skipped.map(({ name }) => name))
  const details = skipped === '' ? stop.details : [...stop.details, `Skipped: ${skipped}.`]
  return stopFailure(failures[0]?.type ?? 'OutcomeUnknown', result.cluster, { ...stop, details }, reader, whole)
}

/** Builds the error of a failed final cleanup. Even if all nodes are done, the rollout may still hold the Lease. */
export function notReleased(result: RolloutResult, why: string): ApplicationFailure {
  const ended = result.outcome === 'done' ? 'finished' : 'was cancelled'
  const message =
    `Rollout of ${result.cluster} ${ended} after ${counted(result.done.count, 'node')}, but its final cleanup failed: ${withoutFullStop(why)}. ` +
    'The rollout may still hold the Lease, and nodes may still be cordoned. Fix the cause, then run ' +
    RELEASE_COMMAND
  return withoutStack(failure('ReleaseIncomplete', message, { ...result, remedies: waysOut(result) }))
}

function failedNode(failed: BatchFailure): FailedNode {
  const { node, step, type, message, doubts = [] } = failed
  return { node, step, type, reason: message, outcome: sayOutcome(failed), ...(doubts.length > 0 && { doubts }) }
}

function sayOutcome({ node, outcome, machine, step, hasNode }: BatchFailure): string {
  const restored = `noderoll returned ${node} to its previous state`
  if (outcome === 'putBack') return step === 'cordon' ? restored : `${restored}; ${OUTCOMES.putBack}`
  if (outcome !== 'failed') return OUTCOMES[outcome]
  if (machine === 'deleted') return 'its machine was deleted'
  if (hasNode === false) return `it has no Node to cordon; state of its machine: ${machine ?? 'unknown'}`
  return `${OUTCOMES.failed}; state of its machine: ${machine ?? 'unknown'}`
}
