import { setTimeout as sleep } from 'node:timers/promises'
import type { WorkflowExecutionDescription, WorkflowHandle } from '@temporalio/client'

/** Time limit of the first workflow task. After this time, Temporal repeats the task on another worker. */
const FIRST_TASK_MS = 10_000
/** noderoll does not report waits that are shorter than this time. */
const QUIET_MS = 5_000
const LONGEST_PAUSE_MS = 1_000

export interface WorkflowWait {
  /** Called with the reason if the wait takes longer than 5 s. Called again when the reason changes. */
  readonly onWait: (why: string) => void
  /** Time limit of the wait. It applies only while the current activity fails or has no worker. */
  readonly limitMs?: number
  /** Time limit of the wait, even if the workflow makes progress. */
  readonly withinMs?: number | undefined
  /** Returns true to stop waiting. `step` is the current activity, or null between two activities. */
  readonly isReached?: (step: string | null) => boolean
}

export type Waited =
  | { readonly kind: 'ended' | 'reached' }
  /** `failing`: the current activity has failed, and Temporal retries it. */
  | { readonly kind: 'noWorker' | 'failing' | 'slow'; readonly why: string }

/**
 * Waits until the workflow ends or `isReached` returns true.
 * Polls, because the SDK's `result()` leaks event listeners if it is aborted.
 */
export async function waitForWorkflow(workflow: WorkflowHandle, wait: WorkflowWait): Promise<Waited> {
  const {
    onWait,
    limitMs = Number.POSITIVE_INFINITY,
    withinMs = Number.POSITIVE_INFINITY,
    isReached = () => false,
  } = wait
  const beganAt = performance.now()
  let hasBegun = false
  let reported: string | null = null
  let changed = { historyLength: 0, atMs: 0 }
  for (;;) {
    const description = await workflow.describe()
    if (description.closeTime !== undefined) return { kind: 'ended' }
    const waitedMs = performance.now() - beganAt
    const { pendingWorkflowTask: task } = description.raw
    hasBegun ||= !task
    if (!hasBegun && waitedMs > FIRST_TASK_MS) {
      return { kind: 'noWorker', why: Number(task?.attempt) > 1 ? TASK_UNFINISHED : NO_WORKER }
    }
    const { historyLength } = description
    if (historyLength !== changed.historyLength) changed = { historyLength, atMs: waitedMs }
    const step = stepOf(description, waitedMs - changed.atMs)
    if (!task && isReached(step?.name ?? null)) return { kind: 'reached' }
    if (step !== null && step.kind !== 'running' && waitedMs > limitMs) return { kind: step.kind, why: step.why }
    if (waitedMs > withinMs) return { kind: 'slow', why: step?.why ?? 'the worker is busy' }
    if (step !== null && step.why !== reported && waitedMs > QUIET_MS) {
      reported = step.why
      onWait(reported)
    }
    await sleep(Math.min(LONGEST_PAUSE_MS, 50 + waitedMs / 10))
  }
}

const NO_WORKER = 'no worker processes the workflow; start a worker with: noderoll worker'
const TASK_UNFINISHED =
  'a worker did not finish the first workflow task; check that the worker is running, and read its log'

const NO_STEP_WORKER = 'no worker takes the next step; start a worker with: noderoll worker'

/** The steps that are slow in a large cluster. The names of activities mean nothing to an operator. */
const DOING: Readonly<Record<string, string>> = {
  readPlan: 'checking the nodes and their workloads',
  planSteering: 'checking the stages, windows and gates',
  readStatus: 'checking the nodes and their machines',
  checkSettings: 'checking the settings against the machines',
  takeLease: 'checking the lock of the cluster',
}

interface PendingStep {
  readonly name: string
  readonly kind: 'running' | 'noWorker' | 'failing'
  readonly why: string
}

/** The value of `PENDING_ACTIVITY_STATE_SCHEDULED` in Temporal's API. */
const SCHEDULED = 1

/** Each step passes through the task queue. It lacks a worker only if the workflow then stands still. */
function stepOf({ raw }: WorkflowExecutionDescription, stillMs: number): PendingStep | null {
  const pending = raw.pendingActivities?.find(({ activityType }) => activityType?.name !== 'watchWorkloads')
  if (pending === undefined) return null
  const name = pending.activityType?.name ?? 'unknown'
  const failed = pending.lastFailure?.message
  if (failed) return { name, kind: 'failing', why: failed.replace(/\.$/, '') }
  return pending.state === SCHEDULED && stillMs > QUIET_MS
    ? { name, kind: 'noWorker', why: NO_STEP_WORKER }
    : { name, kind: 'running', why: DOING[name] ?? 'checking the cluster' }
}
