import { hostname } from 'node:os'
import type { Client } from '@temporalio/client'
import { lastPolls } from '../client/task-queue.ts'
import { isOwnQueue } from './own-queue.ts'
import { isAlive } from './processes.ts'

/** The value of `TASK_QUEUE_TYPE_ACTIVITY` in Temporal's API. */
const ACTIVITY_TASKS = 2

/**
 * True if no worker continues the rollouts of this task queue. Temporal lists a killed worker for five more minutes, so
 * for `noderoll run` this also checks the processes of this computer.
 */
export async function isInterrupted(client: Client, name: string): Promise<boolean> {
  if (!isOwnQueue(name)) return (await lastPolls(client, name)).length === 0
  const request = { namespace: client.options.namespace, taskQueue: { name }, taskQueueType: ACTIVITY_TASKS }
  const { pollers } = await client.workflowService.describeTaskQueue(request)
  return !pollers.some(({ identity }) => {
    const [pid, host] = (identity ?? '').split(/[@ ]/)
    return host !== hostname() || isAlive(Number(pid))
  })
}
