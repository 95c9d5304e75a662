import type { Client } from '@temporalio/client'
import { defaultPayloadConverter } from '@temporalio/common'
import { GENERATION } from '../api/generation.ts'
import type { HistoryEvent } from './report/history-log.ts'

export interface Run {
  readonly workflowId: string
  readonly runId: string
}

/** True if a worker of an older generation has begun this run. Reads only the start of its history. */
export async function isOlderRun({ workflowService, options }: Client, execution: Run): Promise<boolean> {
  const events: HistoryEvent[] = []
  for (let nextPageToken: Uint8Array | null = null; ;) {
    const request = { namespace: options.namespace, execution, maximumPageSize: 10, nextPageToken }
    const page: Awaited<ReturnType<typeof workflowService.getWorkflowExecutionHistory>> =
      await workflowService.getWorkflowExecutionHistory(request)
    events.push(...(page.history?.events ?? []))
    const generation = generationIn(events)
    if (generation !== null || !page.nextPageToken?.length) return (generation ?? GENERATION) < GENERATION
    nextPageToken = page.nextPageToken
  }
}

/** Returns 0 for a run without a marker, and null if no worker has begun the run. */
export function generationIn(events: readonly HistoryEvent[]): number | null {
  if (!events.some((event) => event.workflowTaskCompletedEventAttributes)) return null
  const details = events.find((event) => event.markerRecordedEventAttributes)?.markerRecordedEventAttributes?.details
  const [payload] = details?.['patch-data']?.payloads ?? []
  const id = payload && defaultPayloadConverter.fromPayload<{ readonly id: string }>(payload).id
  return Number(/^generation-(\d+)$/.exec(id ?? '')?.[1] ?? 0)
}
