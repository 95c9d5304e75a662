import type { WorkflowHandle } from '@temporalio/client'
import type { History } from '@temporalio/common/proto-utils'
import type { NextBatch } from '../../../src/core/choice/next-batch.ts'
import { batchNodeName } from '../../../src/core/model/batch.ts'

/** It runs beside all steps. */
const WATCH = 'watchWorkloads'

type HistoryEvent = NonNullable<History['events']>[number]

/** Returns the activities that were still running when the first activity of type `step` was scheduled. */
export async function stepsOpenAt(handle: WorkflowHandle, step: string): Promise<string[]> {
  const { events } = await handle.fetchHistory()
  const open = new Map<string, string>()
  for (const event of events ?? []) {
    const scheduled = event.activityTaskScheduledEventAttributes
    if (scheduled) {
      const name = scheduled.activityType?.name ?? ''
      if (name === step) return [...open.values()]
      if (name !== WATCH) open.set(String(event.eventId), name)
    }
    const ended = endOfActivity(event)
    if (ended) open.delete(String(ended.scheduledEventId))
  }
  throw new Error(`the history has no ${step}`)
}

/** Returns the seconds between the scheduling and the end of the first activity of type `step`. */
export async function secondsOf(handle: WorkflowHandle, step: string): Promise<number> {
  const first = (await stepsOf(handle)).find(({ name }) => name === step)
  if (!first?.hasEnded) throw new Error(`the history has no ${step} that has ended`)
  return first.seconds
}

/**
 * Returns all activities of a workflow with their durations. If an activity is still running, its duration is measured
 * until the last event of the history.
 */
export async function stepsOf(
  handle: WorkflowHandle,
): Promise<{ readonly name: string; readonly seconds: number; readonly hasEnded: boolean }[]> {
  const { events } = await handle.fetchHistory()
  const last = events?.at(-1)
  return (events ?? []).flatMap((asked) => {
    const name = asked.activityTaskScheduledEventAttributes?.activityType?.name
    if (name == null || last === undefined) return []
    const ended = (events ?? []).find((one) => {
      const of = endOfActivity(one)?.scheduledEventId
      return of != null && String(of) === String(asked.eventId)
    })
    return [{ name, seconds: secondsAt(ended ?? last) - secondsAt(asked), hasEnded: ended !== undefined }]
  })
}

function secondsAt({ eventTime }: HistoryEvent): number {
  return Number(eventTime?.seconds ?? 0) + (eventTime?.nanos ?? 0) / 1e9
}

function endOfActivity(event: HistoryEvent) {
  return (
    event.activityTaskCompletedEventAttributes ??
    event.activityTaskFailedEventAttributes ??
    event.activityTaskCanceledEventAttributes ??
    event.activityTaskTimedOutEventAttributes
  )
}

/** Returns the batches that a rollout has planned, in order. */
export async function batchesOf(
  handle: WorkflowHandle,
): Promise<{ readonly nodes: readonly string[]; readonly recovery: boolean; readonly notes: readonly string[] }[]> {
  const { events } = await handle.fetchHistory()
  const asked = new Set<string>()
  const answers: NextBatch[] = []
  for (const event of events ?? []) {
    const scheduled = event.activityTaskScheduledEventAttributes
    if (scheduled?.activityType?.name === 'chooseNodes') asked.add(String(event.eventId))
    const completed = event.activityTaskCompletedEventAttributes
    const step = String(completed?.scheduledEventId)
    if (!completed || !asked.has(step)) continue
    const result = JSON.parse(Buffer.from(completed.result?.payloads?.[0]?.data ?? []).toString())
    answers.push(result)
  }
  return answers.flatMap((next) =>
    next.kind === 'batch'
      ? [
          {
            nodes: next.batch.nodes.map(batchNodeName),
            recovery: next.batch.recovery,
            notes: [...next.view.notes, ...(next.view.waits ?? [])],
          },
        ]
      : [],
  )
}

/** Returns each reason to wait that a step has shown on the screens. */
export async function waitsOf(handle: WorkflowHandle): Promise<string[]> {
  const { events } = await handle.fetchHistory()
  return (events ?? []).flatMap(({ workflowExecutionSignaledEventAttributes: signal }) =>
    signal?.signalName === 'waiting'
      ? JSON.parse(Buffer.from(signal.input?.payloads?.[0]?.data ?? []).toString()).why
      : [],
  )
}

/** Returns the first step that has not ended, apart from the watch of the workloads. */
export async function pendingStep(handle: WorkflowHandle) {
  return (await handle.describe()).raw.pendingActivities?.find(({ activityType }) => activityType?.name !== WATCH)
}
