// This folder is frozen. It holds the loop of the released versions, so that their running rollouts replay. It only
// finishes the nodes in progress, and then continues as new, where `scheduler.ts` takes over.
import { ActivityFailure, TemporalFailure } from '@temporalio/common'
import { CancellationScope, condition, isCancellation, patched, workflowInfo } from '@temporalio/workflow'
import type { RolloutId } from '../../api/activities.js'
import { failedOf } from '../../api/failures.js'
import { type Batch, type RunningNode, takesDown } from '../../core/batch.js'
import type { NextBatch } from '../../core/next-batch.js'
import type { RolloutSpec } from '../../core/spec.js'
import type { Control } from '../control.js'
import { continueInNewRun } from '../next-run.js'
import type { BatchFailure, Ending } from '../outcome.js'
import { SLACK_SECONDS, step } from '../steps.js'
import { type BatchContext, isAskedToStop, isStopping } from './batch-context.js'
import { takeChoice } from './early-choice.js'
import { failedWith, oneEnding } from './endings.js'
import { changedTooOften, mayGoOn } from './queries.js'
import { rollBatch } from './roll-batch.js'
import { rollEach } from './roll-each.js'
import { strategyOf } from './strategies/acting.js'
import { breakable } from './together.js'

/** `patched` returns true for this id from the moment at which a worker of this version has replayed the history. */
const HAND_OVER = 'hand-over'

/** Rolls nodes until none is left, a node fails, or an operator cancels. Always waits for the nodes in progress. */
export async function rollBatches(spec: RolloutSpec, rollout: RolloutId, control: Control): Promise<Ending> {
  const early = { waitsForOne: false, next: null, position: null, batchNumber: 0 }
  const context: BatchContext = {
    spec,
    rollout,
    control,
    overlaps: patched('overlap'),
    early,
    failing: [],
    changes: new Map(),
  }
  const open = new OpenBatches(context)
  let ending: Ending
  try {
    ending = await chooseAndRoll(open, context)
  } catch (error) {
    // Rethrow continue-as-new and bugs. After a bug is fixed, Temporal continues the workflow where it stopped.
    if (!(error instanceof TemporalFailure)) throw error
    ending = isCancellation(error) ? { kind: 'cancelled', natively: true } : unexpected(error, 'plan', context)
  }
  return oneEnding([await open.end(), ending])
}

async function chooseAndRoll(open: OpenBatches, context: BatchContext): Promise<Ending> {
  const { spec, rollout, control, overlaps, failing } = context
  const summary = (what: string) => ({
    summary: what,
    budgetSeconds: spec.limits.preflightSeconds + SLACK_SECONDS,
  })
  control.plan ??= await step('readPlan', summary('plan the whole rollout'), { spec })
  // Plans from older versions of noderoll have no `warnings`.
  control.warn(control.plan.warnings ?? [])
  for (;;) {
    const early = open.isIdle ? takeChoice(context) : null
    // After a pause, a cancellation or a failure, wait until all batches have ended or the rollout resumes.
    if (!open.isIdle && isStopping(context)) await condition(() => open.isIdle || !isStopping(context))
    if (failing.length > 0) return { kind: 'done' }
    if (!(await mayGoOn(control))) return { kind: 'cancelled', natively: false }
    if (isLong(context) || patched(HAND_OVER)) {
      await open.untilIdle()
      if (failing.length > 0) continue
      await continueInNewRun(spec, control)
    }
    if (open.isIdle) control.enter('waiting')
    const { position, running } = control
    const input = { spec, rollout, position, ...(overlaps ? { running } : {}) }
    const next =
      early ??
      (await unlessStopped(context, () =>
        step('nextBatch', summary(`choose the next nodes (${control.done.count} done so far)`), input),
      ))
    if (next === null) continue
    control.look(next.view)
    // Workers with an older noderoll version ignore the nodes in progress when they choose a batch. Wait until these
    // nodes are done, then choose again.
    const isOutdated = !open.isIdle && next.kind !== 'full' && !(next.kind === 'batch' && next.batch.overlaps)
    if (isOutdated || (next.kind === 'full' && next.until === 'allEnd')) await open.untilIdle()
    else if (next.kind === 'full') await open.untilFree()
    else if (next.kind !== 'batch') return endOfBatches(next)
    // Do not start this batch if a cancellation, a pause or a new `maxUnavailable` arrived while noderoll chose the
    // batch (CKS-20).
    else if (!isAskedToStop(control) && control.position === position && !patched(HAND_OVER)) {
      const endless = changedTooOften(context, next.batch)
      // Older noderoll versions had no limit. With `patched`, Temporal can replay their workflows.
      if (endless !== null && patched('changed-too-often'))
        return fail({ ...endless, step: 'plan', type: 'NodeChanged', outcome: 'untouched' }, context)
      if (next.batch.again) control.tryAgain(next.batch)
      control.begin(next.batch)
      if (next.batch.overlaps) {
        await open.start(next.batch, running)
        await open.untilFree()
      } else {
        context.early.waitsForOne = next.batch.nodes.length === 1
        const end = await rollBatch(next.batch, context)
        context.early.waitsForOne = false
        if (end.kind !== 'done') return end
      }
    }
  }
}

/** The batches in progress. */
class OpenBatches {
  private readonly context: BatchContext
  private readonly open = new Set<Promise<void>>()
  private readonly ends: Ending[] = []
  private bug: unknown = null

  constructor(context: BatchContext) {
    this.context = context
  }

  get isIdle(): boolean {
    return this.open.size === 0
  }

  /**
   * Starts a batch and waits until its nodes are cordoned, because noderoll cordons only one batch at a time. Returns
   * immediately if noderoll must first prepare the nodes, because this can take minutes.
   */
  async start(batch: Batch, running: readonly RunningNode[]): Promise<void> {
    // Older noderoll versions always called `rollBatch` here. With `patched`, Temporal can replay their workflows.
    const first = batch.nodes.find(takesDown)
    const prepare = first && strategyOf(first).prepare
    const isPrepared = prepare !== undefined && patched('replace')
    let isCordoned = isPrepared
    const onCordoned = () => {
      isCordoned = true
    }
    const begun = isPrepared
      ? rollEach(batch, prepare, this.context)
      : rollBatch(batch, this.context, running, onCordoned)
    const rolling = begun
      .then(
        (end) => void this.ends.push(end),
        (error) => {
          if (error instanceof TemporalFailure) this.ends.push(unexpected(error, 'batch', this.context))
          else this.bug = error
        },
      )
      .finally(() => this.open.delete(rolling))
    this.open.add(rolling)
    await CancellationScope.nonCancellable(() => condition(() => isCordoned || !this.open.has(rolling)))
  }

  async untilIdle(): Promise<void> {
    await condition(() => this.isIdle)
  }

  /** Waits until one node is done. Then waits up to 3 seconds for more nodes, so that the next batch can be larger. */
  async untilFree(): Promise<void> {
    const { control, early } = this.context
    const { position, running } = control
    early.waitsForOne = running.length === 1
    const isOver = () => this.isIdle || control.position !== position || isStopping(this.context)
    const ended = () => running.length - control.running.length
    await condition(() => ended() > 0 || isOver())
    early.waitsForOne = false
    const wanted = running.length / 10
    if (ended() < wanted && !isOver()) await condition(() => ended() >= wanted || isOver(), '3 seconds')
  }

  /** Waits for all batches, even after a cancellation, and returns their result. */
  async end(): Promise<Ending> {
    await CancellationScope.nonCancellable(() => this.untilIdle())
    if (this.bug !== null) throw this.bug
    const end = oneEnding(this.ends)
    if (end.kind !== 'failed') return end
    const order = ({ node }: { node: string }) => this.context.failing.indexOf(node)
    return { ...end, failures: [...end.failures].sort((a, b) => order(a) - order(b)) }
  }
}

/** Temporal logs a warning if a workflow history has more than 10,240 events. */
const LONG_HISTORY = 10_000
/**
 * History length at which Temporal usually suggests continue-as-new. noderoll waits longer, because each
 * continue-as-new costs time: all nodes in progress must be finished first.
 */
const USUAL_SUGGESTION = 4_096
/** Maximum number of events that one node in progress can still add to the workflow history. */
const EVENTS_PER_NODE = 50

function isLong({ overlaps, control }: BatchContext): boolean {
  const { continueAsNewSuggested, historyLength } = workflowInfo()
  if (!overlaps) return continueAsNewSuggested || historyLength > 3_500
  // Temporal suggests continue-as-new earlier than usual if the history has too many bytes or the server has a lower
  // limit. Follow such an early suggestion.
  const isSuggested = continueAsNewSuggested && historyLength < USUAL_SUGGESTION
  return isSuggested || historyLength + EVENTS_PER_NODE * control.running.length >= LONG_HISTORY
}

/** Calls `choose` to get the next batch. Returns null if a pause, a cancellation or a failed node interrupts it. */
async function unlessStopped(context: BatchContext, choose: () => Promise<NextBatch>): Promise<NextBatch | null> {
  let isCalledOff = false
  // Older noderoll versions did not interrupt `choose`. With `patched`, Temporal can replay their workflows.
  const callOff = () => {
    isCalledOff ||= patched('call-off-next-batch')
    return isCalledOff
  }
  try {
    return await breakable(choose, () => isStopping(context), callOff)
  } catch (error) {
    // If the workflow is cancelled through Temporal while `choose` fails, the cancellation takes precedence.
    const isOvertaken = CancellationScope.current().consideredCancelled && !isCancellation(error)
    if (!(error instanceof ActivityFailure) || !(isCalledOff || (isOvertaken && callOff()))) throw error
    return null
  }
}

function unexpected(error: unknown, at: 'plan' | 'batch', context: BatchContext): Ending {
  const failed = failedOf(error, 'the choice of the next nodes')
  const outcome = at === 'plan' ? 'untouched' : 'left'
  return fail({ ...failed, node: context.spec.target.cluster, step: at, outcome }, context)
}

function fail(failure: BatchFailure, { failing }: BatchContext): Ending {
  failing.push(failure.node)
  return failedWith(failure)
}

/** Returns the result after the last batch: a failure if this rollout leaves nodes in quarantine. */
function endOfBatches(last: NextBatch): Ending {
  const blocked = last.kind === 'done' ? (last.blocked ?? []) : []
  const ends = blocked.map(({ name: node, why }) => {
    const message = `${node} is ${why}`
    return failedWith({ node, step: 'drain', type: 'DrainBlocked', message, outcome: 'quarantined' })
  })
  return oneEnding(ends)
}
