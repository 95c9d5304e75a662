import { activityInfo, log } from '@temporalio/activity'
import { ApplicationFailure, CancelledFailure } from '@temporalio/common'
import type { Activities, NodeJob, WithSpec } from '../../api/activities.ts'
import { type FailureType, failure, notYet } from '../../api/failures.ts'
import type { WorkLimit } from '../../api/timing.ts'
import { sayOwner } from '../../core/cluster/lock.ts'
import { type Batch, batchNodeName } from '../../core/model/batch.ts'
import { isSameRollout, sayHolder } from '../../core/model/holder.ts'
import { hasNoMachines } from '../../core/model/node-drain.ts'
import type { NodeStep } from '../../core/model/progress.ts'
import type { JobSpec, Target } from '../../core/model/spec.ts'
import { type JobWords, wordsFor } from '../../core/text/job-words.ts'
import { sayNames } from '../../core/text/lists.ts'
import type { Connections, World } from '../../ports/connections.ts'
import { PortError } from '../../ports/errors.ts'
import { type Attempt, attempting } from './attempt.ts'
import { type EventTarget, type NodeEvent, tellNode, warning } from './node-events.ts'
import { postpone } from './postpone.ts'
import { WHOLE_ROLLOUT } from './wait-report.ts'

/** The context that `defineStep` passes to an activity. */
export interface Step {
  readonly world: World
  readonly connections: Connections
  readonly attempt: Attempt
  /** The text that identifies this rollout as the holder of the Lease. Empty if the activity belongs to no rollout. */
  readonly holder: string
  /** From the spec in the input, if there is one. `readFacts` shows the cluster as this job sees it. */
  readonly spec?: JobSpec | undefined
  readonly target: Target
  /** Creates a Kubernetes Event for a node. Does not wait for the request. */
  tell(node: EventTarget, event: NodeEvent): void
}

/** The context of an activity that needs the Lease. Functions that take a node out of service accept only this type. */
export interface LeaseStep extends Step {
  /** Throws `LeaseLost` if another rollout holds the Lease. Call it right before each change of a node or machine. */
  mustHoldLease(): Promise<void>
}

interface StepRules<I, O> {
  /** The verb in error messages such as "could not drain w-1". */
  readonly does: string | ((words: JobWords) => string)
  /** The failure type for a refused request, if a retry cannot help. */
  readonly refusedAs: FailureType
  /** True if the step only reads for a command, so a missing login ends it. Other steps retry: a machine may be off. */
  isPreview?(input: I): boolean
  /** Name of the step in `noderoll progress` and in logs. If set, the worker logs the end of the step for each node. */
  readonly logAs?: NodeStep
  /** The Kubernetes Events of a step that works on a single node. */
  readonly events?: {
    /** The Event for the start of the step. Only the first attempt creates it. */
    began?(input: I): NodeEvent
    ended?(output: O, input: I): NodeEvent | null
    /** The `reason` of the Event for a failed step. If Temporal retries the step, noderoll creates no such Event. */
    readonly failedAs: string
  }
}

type Input<K extends keyof Activities> = Parameters<Activities[K]>[0]
type Output<K extends keyof Activities> = Awaited<ReturnType<Activities[K]>>

/** Fields that the input of an activity can have. If the input has no `target`, noderoll uses `spec.target`. */
type AnyInput = Pick<WithSpec, 'spec'> &
  Partial<NodeJob & { readonly jobs: readonly NodeJob[]; readonly batch: Batch; readonly reason: string }>

/**
 * Defines the activity `K`, which connects to the cluster, sends heartbeats, and ends within its time limit. Its error
 * messages begin with, for example, "could not drain w-1: ".
 */
export function defineStep<
  K extends keyof Activities,
  Needs extends 'needsLease' | 'nothing' = 'nothing',
  I = Input<K>,
  O = Output<K>,
>(
  { does, refusedAs, isPreview, logAs, events }: StepRules<I, O>,
  run: (input: I, step: Needs extends 'needsLease' ? LeaseStep : Step) => Promise<O>,
): (world: World) => (input: I, limit: WorkLimit) => Promise<O> {
  return (world) => async (input, limit) => {
    const { spec, target = spec.target, rollout, node, jobs, batch, baseline, reason } = input as AnyInput
    const { server, namespace } = world.executions
    const holder = rollout === undefined ? '' : sayHolder({ server, namespace, ...rollout })
    const nodes = node === undefined ? (jobs?.map((job) => job.node) ?? batch?.nodes ?? []) : [node]
    const names = nodes.map(batchNodeName)
    let tell: Step['tell'] = () => undefined
    /** Reports the start, the end or the failure of the step. */
    const report = (event: NodeEvent | null | undefined) => {
      if (event) tell({ name: node?.node ?? null, uid: baseline?.uid ?? null }, event)
    }
    const logEnd = (end: unknown) => {
      if (logAs !== undefined) logEnds(logAs, target.cluster, names, end, reason)
    }
    const asFailure = (error: unknown): never => {
      if (!(error instanceof PortError)) throw error
      if (error.needsLogin && isPreview?.(input)) throw failure('Unreachable', error.message)
      throw portFailure(error, refusedAs)
    }
    const connecting = world.connect(target)
    const runAttempt = async (attempt: Attempt): Promise<O> => {
      const connections = await connecting
      await world.ownLock?.beforeStep(holder)
      tell = (about, event) => tellNode(connections.cluster, holder, about, event)
      if (attempt.isFirst) report(events?.began?.(input))
      const mustHoldLease = (): Promise<void> => checkLease(step)
      const step: LeaseStep = { world, connections, attempt, holder, spec, target, tell, mustHoldLease }
      const output = await run(input, step)
      return limit.reportsWork ? { ...output, workedSeconds: attempt.sinceScheduledMs() / 1000 } : output
    }
    try {
      // `runAttempt` throws all other errors of the connection, so that they count against the time limit.
      await connecting.catch((error: unknown) =>
        error instanceof PortError && error.onlyHere ? postpone(node, portFailure(error, refusedAs)) : null,
      )
      const subject = node === undefined ? WHOLE_ROLLOUT : batchNodeName(node)
      const output = await attempting(subject, (attempt) => runAttempt(attempt).catch(asFailure), limit)
      report(events?.ended?.(output, input))
      logEnd(output)
      return output
    } catch (failed) {
      const verb = typeof does === 'string' ? does : does(wordsFor({ drain: hasNoMachines(target) }))
      const what = `could not ${verb} ${names.length === 0 ? target.cluster : sayNames(names)}`
      if (failed instanceof CancelledFailure) logEnd({ kind: 'cancelled' })
      if (!(failed instanceof ApplicationFailure)) throw failed
      failed.message = `${what}: ${failed.message}`
      // If Temporal retries the step, it has not failed yet.
      if (failed.nonRetryable === true) {
        if (events !== undefined) report(warning(events.failedAs, failed.message))
        logEnd({ kind: 'failed', why: failed.message })
      }
      throw failed
    }
  }
}

async function checkLease({ world, connections, attempt, holder }: Step): Promise<void> {
  const { value } = await connections.records.lease(attempt.signal)
  if (isSameRollout(value.holder, holder)) return
  await world.ownLock?.afterLoss(holder, value)
  throw leaseLost(value.signOfLife ? sayOwner(value.signOfLife) : value.holder)
}

/** Throws if the step must not write. `noderoll run` can sleep through a takeover, and none of its clocks may show it. */
export async function mayStillWrite(step: Step): Promise<void> {
  // The input of a soak names no rollout. It only protects its nodes from autoscalers.
  if (step.world.ownLock && step.holder !== '') await checkLease(step)
  step.attempt.mayStillAct()
}

export function leaseLost(holder: string | null): ApplicationFailure {
  const lost = 'this rollout no longer holds the Lease of the cluster'
  if (holder !== null) return failure('LeaseLost', `${lost}, because ${holder} holds it now`)
  const why =
    'A rollout frees it when it ends, so a reset cannot continue an ended rollout. A takeover can also free it'
  return failure('LeaseLost', `${lost}: the Lease is free. ${why}`)
}

/** Logs one line for each node of a step. `end` is one result for all nodes, or a list with one for each node. */
function logEnds(step: NodeStep, cluster: string, nodes: readonly string[], end: unknown, given?: string): void {
  const seconds = Math.round((Date.now() - activityInfo().scheduledTimestampMs) / 100) / 10
  for (const [index, node] of nodes.entries()) {
    const one: { kind?: string; why?: string } = (Array.isArray(end) ? end[index] : end) ?? {}
    const { kind: outcome = 'done', why: reason = given } = one
    log.info(`${step} of ${node}: ${outcome}`, { cluster, node, step, outcome, seconds, ...(reason && { reason }) })
  }
}

/** Converts a `PortError` to a failure. Temporal retries temporary errors until the activity times out. */
function portFailure(error: PortError, refusedAs: FailureType): ApplicationFailure {
  const { kind, message, retryAfterSeconds: seconds } = error
  // This worker's configuration forbids the request, but another worker may allow it. So let Temporal retry it.
  // Otherwise, a machine that noderoll has stopped could stay off.
  if (error.onlyHere) return notYet('NotAllowed', message, null)
  if (error.isFinal) return failure('Unreachable', message)
  switch (kind) {
    case 'unreachable':
    case 'conflict':
    case 'throttled':
      // Without a `Retry-After` header, use the retry policy. Its delays increase, so it does not retry every second.
      return notYet('Unreachable', message, seconds === null ? null : Math.max(1, seconds))
    case 'capacity':
      return failure('CapacityUnavailable', message)
    case 'notFound':
    case 'refused':
      return failure(error.notAllowed ? 'NotAllowed' : refusedAs, message)
    default:
      return kind satisfies never
  }
}

/** The activities `A` as a worker runs them: `step` in the workflow adds the second argument. */
export type WithLimit<A> = {
  readonly [K in keyof A]: A[K] extends (input: infer I) => infer O ? (input: I, limit: WorkLimit) => O : never
}
