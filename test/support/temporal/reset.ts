import { randomUUID } from 'node:crypto'
import type { Client, WorkflowHandle } from '@temporalio/client'

/** Resets a run to the workflow task that has scheduled the first such activity. Returns the new run. */
export async function resetBefore(client: Client, run: WorkflowHandle, activity: string): Promise<WorkflowHandle> {
  const { workflowId, runId } = await run.describe()
  const scheduled = (await run.fetchHistory()).events
    ?.map((event) => event.activityTaskScheduledEventAttributes)
    .find((one) => one?.activityType?.name === activity)
  if (!scheduled?.workflowTaskCompletedEventId) throw new Error(`the history has no ${activity}`)
  const reset = await client.workflowService.resetWorkflowExecution({
    namespace: client.options.namespace,
    workflowExecution: { workflowId, runId },
    workflowTaskFinishEventId: scheduled.workflowTaskCompletedEventId,
    reason: 'a test',
    requestId: randomUUID(),
  })
  return client.workflow.getHandle(workflowId, reset.runId)
}
