import { CancellationScope, uuid4 } from '@temporalio/workflow'
import type { NodeJob } from '../../api/activities.js'
import { failedOf } from '../../api/failures.js'
import { type Batch, NO_BASELINE, type RunningNode, sayTooLate, takesDown } from '../../core/batch.js'
import { sayBatch, sayReasons } from '../../core/progress.js'
import type { Ending, FailedStep } from '../outcome.js'
import { SLACK_SECONDS, step } from '../steps.js'
import { type BatchContext, mustStop, type NodeContext, secondsLeft } from './batch-context.js'
import { drainAll, naming, StepFailed } from './drain-job.js'
import { failedWith, oneEnding } from './endings.js'
import { blockedStep, countChange } from './queries.js'
import { actAll } from './roll-node.js'
import { type Interruptible, type Interruption, interruptible } from './together.js'
import { undo } from './undo.js'

/** The nodes that `finish` changes or restores together: one node or a whole batch. */
interface Group {
  readonly batch: Batch
  readonly jobs: readonly NodeJob[]
  readonly isCordoned: boolean
}

/**
 * Runs one batch. Checks and cordons its nodes together, then drains, changes, verifies and uncordons each node
 * independently. Before the change of a node begins, noderoll can restore the node (K1). After that, noderoll finishes
 * the change (K2, K3). `running` contains the nodes of earlier batches that are still in progress. Calls `onCordoned`
 * when all nodes are cordoned, so that noderoll can choose the next batch.
 */
export async function rollBatch(
  batch: Batch,
  rolloutContext: BatchContext,
  running: readonly RunningNode[] = [],
  onCordoned: () => void = () => undefined,
): Promise<Ending> {
  const { spec, rollout, overlaps } = rolloutContext
  const context = { ...rolloutContext, deadlineMs: Date.now() + spec.limits.batchSeconds * 1000 }
  const common = { target: spec.target, rollout, token: uuid4() }
  let jobs: NodeJob[] = batch.nodes.map((node) => ({ ...common, node, baseline: NO_BASELINE }))
  let isCordoned = false
  // If only the cordon is left, `batchTimeout` does not apply, because the cordon has its own time limit.
  const isLimited = !overlaps || batch.checked !== true
  const prepared = await within(batch, isLimited, context, async () => {
    if (batch.checked !== true) await preflight(batch, context, running)
    jobs = await cordon(batch, jobs, context, running)
    isCordoned = true
    return overlaps ? jobs : await drainAll(jobs, context)
  })
  if (!overlaps || prepared.kind !== 'ended') return finish({ batch, jobs, isCordoned }, prepared, context)
  onCordoned()
  const ends = await Promise.all(
    jobs.map(async (job) => {
      const alone = { ...batch, nodes: [job.node] }
      const drained = await within(alone, true, context, () => drainAll([job], context))
      return finish({ batch: alone, jobs: [job], isCordoned }, drained, context)
    }),
  )
  return oneEnding(ends)
}

function within<T>(
  batch: Batch,
  isLimited: boolean,
  context: NodeContext,
  work: () => Promise<T>,
): Promise<Interruptible<T>> {
  return interruptible(work, {
    milliseconds: isLimited ? Math.max(1, context.deadlineMs - Date.now()) : null,
    summary: `batchTimeout of ${sayBatch(batch)}`,
    cancelNow: () => mustStop(context),
  })
}

/** Changes the drained nodes. If the drain failed or too little time remains, restores the nodes instead. */
async function finish(
  { batch, jobs, isCordoned }: Group,
  drained: Interruptible<readonly NodeJob[]>,
  context: NodeContext,
): Promise<Ending> {
  const cause = whyBroken(drained, batch, context)
  if (cause === null) {
    const outer = CancellationScope.current()
    const changed = drained.kind === 'ended' ? drained.value : []
    return CancellationScope.nonCancellable(() => actAll(changed, { ...context, outer }))
  }
  const isCancel = cause === 'cancelNow' || cause === 'cancelled'
  if (!isCancel) context.failing.push(cause.node)
  const isUndone = (await CancellationScope.nonCancellable(() => undo(jobs, context))) === 'putBack'
  if (isCancel) {
    const what = isUndone
      ? 'noderoll returned these nodes to their previous state:'
      : 'noderoll could not restore all of these nodes:'
    if (isCordoned && jobs.some(({ node }) => takesDown(node)))
      context.control.warn([`${what} ${sayBatch(batch)}; evicted pods stay on their new nodes`])
    return { kind: 'cancelled', natively: cause === 'cancelled' }
  }
  const outcome = isUndone ? 'putBack' : 'left'
  return failedWith({ ...cause, outcome: cause.step === 'preflight' ? 'untouched' : outcome })
}

async function preflight(
  batch: Batch,
  { spec, rollout, control }: BatchContext,
  running: readonly RunningNode[],
): Promise<void> {
  const names = sayBatch(batch)
  const options = { summary: names, budgetSeconds: spec.limits.preflightSeconds + SLACK_SECONDS }
  const input = { spec, rollout, batch, position: control.position, running }
  await naming(names, 'preflight', () => step('preflightBatch', options, input))
  // The preflight has ended. Remove from `progress` what the preflight was waiting for.
  control.enter('rolling')
}

/**
 * Cordons the nodes of a batch and returns their jobs. Leaves out nodes that need no cordon now, for example because
 * they are up to date.
 */
async function cordon(
  batch: Batch,
  jobs: readonly NodeJob[],
  context: BatchContext,
  running: readonly RunningNode[],
): Promise<NodeJob[]> {
  const { spec, rollout, control } = context
  for (const job of jobs) control.step(job, 'cordon')
  const names = sayBatch(batch)
  const token = jobs[0]?.token ?? ''
  const input = { target: spec.target, rollout, batch, token, spec, position: control.position, running }
  const cordoned = await naming(names, 'cordon', () => step('cordonNodes', { summary: names }, input))
  const ready: NodeJob[] = []
  for (const job of jobs) {
    const found = cordoned.find((one) => one.machineId === job.node.machineId)
    if (found?.kind === 'cordoned') ready.push({ ...job, baseline: found.baseline })
    else control.step(job, found?.kind === 'startedMeanwhile' || found?.kind === 'later' ? 'left' : 'done')
    if (found?.kind === 'upToDate') countChange(context, job.node)
    if (found?.kind === 'later') control.note(found.why)
  }
  return ready
}

type Cause = FailedStep | Exclude<Interruption, 'deadline'>

/** Returns why noderoll must not change these nodes. Null if they are drained and enough time remains (CKS-19). */
function whyBroken(drained: Interruptible<readonly NodeJob[]>, batch: Batch, context: NodeContext): Cause | null {
  const names = sayBatch(batch)
  if (drained.kind === 'failed') {
    const { error } = drained
    if (error instanceof StepFailed) return error.failed
    return { node: names, step: 'drain', ...failedOf(error, `drain of ${names}`) }
  }
  if (drained.kind === 'interrupted' && drained.why !== 'deadline') return drained.why
  if (mustStop(context)) return 'cancelNow'
  const { batchSeconds, changeReserveSeconds } = context.spec.limits
  const timedOut = { node: names, type: 'BatchTimedOut' as const }
  if (drained.kind === 'ended') {
    const secondsToBegin = secondsLeft(context.deadlineMs) - changeReserveSeconds
    if (secondsToBegin >= 0 || !drained.value.some(({ node }) => takesDown(node))) return null
    const message = `${names} was not stopped: ${sayTooLate(secondsToBegin, changeReserveSeconds)}`
    return { ...timedOut, step: 'drain', message }
  }
  const { step: at, waitsFor } = blockedStep(context.control, batch)
  const what = at === 'preflight' ? 'did not pass the preflight' : 'was not drained'
  const why = waitsFor.length === 0 ? '' : `: ${sayReasons(waitsFor)}`
  return { ...timedOut, step: at, message: `${names} ${what} within ${batchSeconds} s (batchTimeout)${why}` }
}
