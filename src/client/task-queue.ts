import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '@temporalio/client'

/** The value of `TASK_QUEUE_TYPE_WORKFLOW` in Temporal's API. */
const WORKFLOW_TASKS = 1
/** A worker that has not polled for this long has stopped. Running workers poll at least every 60 s. */
const POLLS_WITHIN_MS = 90_000
const FIRST_POLL_MS = 1_500

/** Returns when each worker last polled the task queue, by the clock of the Temporal server. */
export async function lastPolls(client: Client, taskQueue: string): Promise<readonly Date[]> {
  const { pollers } = await client.workflowService.describeTaskQueue({
    namespace: client.options.namespace,
    taskQueue: { name: taskQueue },
    taskQueueType: WORKFLOW_TASKS,
  })
  return (pollers ?? []).map(({ lastAccessTime }) => new Date(Number(lastAccessTime?.seconds ?? 0) * 1000))
}

/** Asks twice, because Temporal does not list a worker that has just started until its first poll arrives. */
export async function listsWorker(client: Client, taskQueue: string): Promise<boolean> {
  if ((await lastPolls(client, taskQueue)).length > 0) return true
  await sleep(FIRST_POLL_MS)
  return (await lastPolls(client, taskQueue)).length > 0
}

/**
 * Returns whether a worker was running at the time `at`. Take `at` from the Temporal server, because the local clock
 * can be wrong.
 */
export function isPolled(polls: readonly Date[], at: Date): boolean {
  return polls.some((poll) => at.getTime() - poll.getTime() < POLLS_WITHIN_MS)
}
