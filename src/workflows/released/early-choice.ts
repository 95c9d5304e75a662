import { CancellationScope, patched } from '@temporalio/workflow'
import type { RolloutActivities } from '../../api/activities.js'
import type { NextBatch } from '../../core/next-batch.js'
import { type BatchContext, isStopping } from './batch-context.js'

/** noderoll does not use a choice that is older than this, because more nodes may have failed in the meantime. */
const LONGEST_AGE_MS = 10_000

type Request = Pick<Parameters<RolloutActivities['verifyNode']>[0], 'thenChoose'>

/**
 * If no other node is in progress, asks the step `verifyNode` to choose the next batch too. This saves the step
 * `nextBatch`. Otherwise returns an empty object.
 */
export function askForChoice(context: BatchContext): Request {
  const { spec, control, overlaps, early } = context
  early.next = null
  if (!overlaps || !early.waitsForOne || isStopping(context)) return {}
  // Older noderoll versions always called `nextBatch`. With `patched`, Temporal can replay their workflows.
  if (!patched('early-choice')) return {}
  early.position = control.position
  early.batchNumber = control.batchNumber
  return { thenChoose: { spec, position: control.position } }
}

/**
 * Returns the choice of `verifyNode`, then forgets it. Returns null after a cancellation, or if the choice may be
 * outdated: after a pause, a worker outage, a workflow reset, a new `maxUnavailable` or another batch.
 */
export function takeChoice(context: BatchContext): NextBatch | null {
  const { control, early } = context
  const { next, position, batchNumber } = early
  early.next = null
  if (next === null || Date.now() - next.atMs > LONGEST_AGE_MS) return null
  if (isStopping(context) || CancellationScope.current().consideredCancelled) return null
  const isCurrent = control.position === position && control.batchNumber === batchNumber
  return isCurrent && control.running.length === 0 ? next.choice : null
}
