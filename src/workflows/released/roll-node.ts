import { type CancellationScope, patched } from '@temporalio/workflow'
import type { NodeJob } from '../../api/activities.js'
import { type Failed, failedOf } from '../../api/failures.js'
import { batchNodeName } from '../../core/batch.js'
import type { PoolSettings } from '../../core/model.js'
import type { Ending, FailedStep } from '../outcome.js'
import { SLACK_SECONDS, step } from '../steps.js'
import { mustStop, type NodeContext, secondsLeft } from './batch-context.js'
import { drain, quarantine } from './drain-job.js'
import { askForChoice } from './early-choice.js'
import { failedWith, oneEnding } from './endings.js'
import { countChange } from './queries.js'
import { strategyOf } from './strategies/acting.js'
import type { ActContext, Acted } from './strategies/strategy.js'
import { breakable } from './together.js'
import { undo } from './undo.js'

interface ActingContext extends NodeContext {
  /** Shows whether the workflow was cancelled through Temporal. Changes run in a scope that cannot be cancelled. */
  readonly outer: CancellationScope
}

/** Changes drained nodes. After a failure or a cancellation, only finishes the changes that have begun. */
export async function actAll(jobs: readonly NodeJob[], context: ActingContext): Promise<Ending> {
  return oneEnding(await Promise.all(jobs.map((job) => rollNode(job, context))))
}

async function rollNode(job: NodeJob, context: ActingContext): Promise<Ending> {
  const { spec, control, deadlineMs, failing, outer } = context
  const node = batchNodeName(job.node)
  const mayBegin = () => !mustStop(context) && !outer.consideredCancelled
  const acting: ActContext = {
    spec,
    startChanges: () => patched('change-and-start'),
    fleet: () => ({ spec, position: control.position, running: control.running }),
    enter: (of, at) => control.step(of, at),
    secondsToBegin: () => secondsLeft(deadlineMs) - spec.limits.changeReserveSeconds,
    mayBegin,
    drainAgain: (of) =>
      breakable(
        () => drain(of, context, secondsLeft(deadlineMs), true),
        () => !mayBegin(),
      ),
  }
  const acted: Acted = job.node.how === 'return' ? { kind: 'done' } : await strategyOf(job.node).act(job, acting)
  if (acted.kind === 'turnedAway') return turnedAway(job, context)
  if (acted.kind === 'failed') {
    const change = { ...acted.failed, node, step: acted.step }
    // Before a change begins, new pods can block a second drain. noderoll can then put the node in quarantine.
    const failed = acted.begun === 'yes' ? change : await quarantine(job, change, context)
    if (failed === null) return { kind: 'done' }
    // Record the failure now, so that noderoll stops no other machine while it restores this node.
    failing.push(node)
    const outcome = acted.begun === 'yes' ? 'acted' : await undo([job], context, acted.begun)
    return outcome === 'acted' ? settleNode(job, context, acting, failed) : failedWith({ ...failed, outcome })
  }
  const settleSeconds = acted.kind === 'done' && acted.isSettled ? 0 : spec.limits.settleSeconds
  const failed = acted.kind === 'replaced' ? null : await verify(job, context, job.node.wants, settleSeconds)
  if (failed !== null) {
    failing.push(node)
    return settleNode(job, context, acting, { ...failed, node, step: 'verify' })
  }
  control.step(job, 'done')
  countChange(context, job.node)
  // `batchTimeout` does not interrupt a change that has begun. If the change ends too late, the rollout fails (CKS-19).
  if (secondsLeft(deadlineMs) >= 0) return { kind: 'done' }
  failing.push(node)
  const message = `${node} is done and verified, but took longer than ${spec.limits.batchSeconds} s (batchTimeout)`
  return failedWith({ node, step: 'verify', type: 'BatchTimedOut', message, outcome: 'givenBack' })
}

/** Restores a drained node whose change has not begun, after a cancellation or the failure of another node (K1). */
async function turnedAway(job: NodeJob, context: ActingContext): Promise<Ending> {
  const { control, failing, outer } = context
  if ((await undo([job], context)) === 'putBack')
    return { kind: 'cancelled', natively: outer.consideredCancelled && control.cancel.kind !== 'now' }
  const node = batchNodeName(job.node)
  failing.push(node)
  const message = `the machine of ${node} was not changed, but noderoll could not restore the node. The node may still be cordoned`
  return failedWith({ node, step: 'stop', type: 'ReleaseIncomplete', message, outcome: 'left' })
}

/** Brings a failed node to the safest possible state (K2). Only a node that passes all checks returns to service. */
async function settleNode(job: NodeJob, context: NodeContext, acting: ActContext, failed: FailedStep): Promise<Ending> {
  const settled = await strategyOf(job.node).settle(job, acting)
  const notBack = settled.kind === 'broken' ? settled.why : await whyNotAsBefore(job, context)
  if (notBack === null) {
    context.control.step(job, 'failed')
    return failedWith({ ...failed, outcome: 'asBefore' })
  }
  // Restoring the node often fails for the same reason as the change. Do not print that reason twice.
  const reason = failed.message.replace(/^could not [^:]+(?=: )/, '')
  const why =
    notBack === failed.message
      ? 'restoring the node failed for the same reason'
      : notBack.replace(`: ${failed.message}`, ' for the same reason').replace(reason, ' for the same reason')
  return markFailed(job, context, { ...failed, message: `${failed.message}; ${why}` })
}

async function whyNotAsBefore(job: NodeJob, context: NodeContext): Promise<string | null> {
  const { offering, affinityGroups } = job.node.was
  // Do not check the disk size: the change may have enlarged the disk, and a disk cannot shrink.
  const before = { offerings: [offering], rootDiskGiB: null, affinityGroups, anyModel: true as const }
  const failed = await verify(job, context, before)
  return failed === null
    ? null
    : `the machine runs again with the old settings, but its node did not pass the checks: ${failed.message}`
}

async function verify(
  job: NodeJob,
  context: NodeContext,
  settings: PoolSettings,
  settleSeconds = context.spec.limits.settleSeconds,
): Promise<Failed | null> {
  const { control, early } = context
  const { limits } = context.spec
  const name = batchNodeName(job.node)
  control.step(job, 'verify')
  try {
    const options = { summary: name, budgetSeconds: limits.verifySeconds + SLACK_SECONDS }
    const input = { ...job, limits: { ...limits, settleSeconds }, settings, ...askForChoice(context) }
    const verified = await step('verifyNode', options, input)
    control.warn(verified.warnings)
    early.next = verified.next ?? null
    return null
  } catch (error) {
    return failedOf(error, `the verification of ${name}`)
  }
}

async function markFailed(job: NodeJob, { spec, control }: NodeContext, failed: FailedStep): Promise<Ending> {
  const { node, step: at, message } = failed
  control.step(job, 'failed')
  try {
    // Later rollouts need this annotation to know about the failure. So retry for a long time.
    const options = { summary: `${node}: ${at} failed`, budgetSeconds: spec.limits.releaseSeconds }
    const { machine } = await step('failNode', options, { ...job, step: at, reason: message })
    return failedWith({ ...failed, outcome: 'failed', machine })
  } catch (error) {
    const why = failedOf(error, `writing the annotation noderoll.io/failure on ${node}`).message
    return failedWith({ ...failed, message: `${message}; ${why}`, outcome: 'unmarked' })
  }
}
