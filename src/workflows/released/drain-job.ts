import { ActivityFailure } from '@temporalio/common'
import { isCancellation } from '@temporalio/workflow'
import type { NodeJob } from '../../api/activities.js'
import { type Failed, failedOf } from '../../api/failures.js'
import { batchNodeName, isDrained } from '../../core/batch.js'
import { sayNames } from '../../core/progress.js'
import type { FailedStep } from '../outcome.js'
import { SLACK_SECONDS, step } from '../steps.js'
import { type BatchContext, type NodeContext, secondsLeft } from './batch-context.js'
import { together } from './together.js'

/**
 * The time reserved to move blocked nodes into quarantine, as a fraction of `changeReserve`. The total reserve is
 * `changeReserve` plus this time.
 */
const QUARANTINE_SHARE = 0.1

/**
 * Drains a batch and returns the drained nodes. If a node is put in quarantine, the other drains continue. Any other
 * failure stops all drains.
 */
export async function drainAll(jobs: readonly NodeJob[], context: NodeContext): Promise<NodeJob[]> {
  const { drain: policy, limits } = context.spec
  const kept = policy.onBlocked === 'quarantine' ? limits.changeReserveSeconds * (1 + QUARANTINE_SHARE) : 0
  // End a blocked drain early, so that enough time remains to change the other nodes.
  const secondsToDrain = () => {
    const left = secondsLeft(context.deadlineMs)
    return left > kept ? left - kept : left
  }
  return together(
    jobs.map((job) => async () => {
      try {
        await drain(job, context, secondsToDrain())
        return [job]
      } catch (error) {
        if (!(error instanceof StepFailed)) throw error
        const failed = await quarantine(job, error.failed, context)
        if (failed === null) return []
        throw new StepFailed(failed)
      }
    }),
  )
}

/** Drains a node. Does nothing if the machine has no Node, or if its pods can stay during the change. */
export async function drain(
  job: NodeJob,
  { spec, control }: BatchContext,
  secondsLeft: number,
  isRepeated = false,
): Promise<void> {
  if (!isDrained(job.node)) return
  control.step(job, 'drain')
  const name = batchNodeName(job.node)
  const limitSeconds = Math.min(spec.drain.timeoutSeconds, secondsLeft)
  const options = { summary: `${name} (${job.node.why})`, budgetSeconds: limitSeconds + SLACK_SECONDS }
  const input = { ...job, policy: spec.drain, limitSeconds, ...(isRepeated ? { isRepeated } : {}) }
  const drained = await naming(name, 'drain', () => step('drainNode', options, input))
  control.warn(drained.warnings ?? [])
  control.step(job, 'drained')
}

/**
 * If the drain of a node is blocked and the spec allows a quarantine, puts the node in quarantine and returns null.
 * Otherwise returns the failure. If the quarantine failed, the message also contains the reason for that.
 */
export async function quarantine<F extends Failed>(
  job: NodeJob,
  failed: F,
  { spec, control }: BatchContext,
): Promise<F | null> {
  const isBlocked = failed.type === 'DrainBlocked' || failed.type === 'DrainRefused'
  if (spec.drain.onBlocked !== 'quarantine' || job.node.type !== 'worker' || !isBlocked) return failed
  const name = batchNodeName(job.node)
  const limit = spec.drain.quarantineLimit
  const but = (why: string) => ({ ...failed, message: `${failed.message}; ${why}` })
  try {
    // Send one request at a time, because two parallel requests could both use the last free place in quarantine.
    const answer = await control.inTurn(() =>
      step('quarantineNode', { summary: name }, { ...job, reason: failed.message, limit }),
    )
    if (answer.kind === 'quarantined') {
      control.quarantine(job, failed.message)
      return null
    }
    return but(
      answer.kind === 'full'
        ? `could not put ${name} in quarantine, because drain.quarantineLimit is ${limit} and these nodes are already in quarantine: ${sayNames(answer.others)}`
        : `could not put ${name} in quarantine: ${answer.why}`,
    )
  } catch (error) {
    if (!(error instanceof ActivityFailure) || isCancellation(error)) throw error
    return but(failedOf(error, `quarantine of ${name}`).message)
  }
}

/** The failure of a step, with the names of its nodes. */
export class StepFailed extends Error {
  readonly failed: FailedStep

  constructor(failed: FailedStep) {
    super(failed.message)
    this.name = 'StepFailed'
    this.failed = failed
  }
}

/** Runs a step. If the step fails, adds the names of its nodes to the error. Throws a cancellation unchanged. */
export async function naming<T>(node: string, at: string, run: () => Promise<T>): Promise<T> {
  try {
    return await run()
  } catch (error) {
    if (!(error instanceof ActivityFailure) || isCancellation(error)) throw error
    throw new StepFailed({ ...failedOf(error, `${at} of ${node}`), node, step: at })
  }
}
