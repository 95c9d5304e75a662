import type { Client, WorkflowExecutionDescription } from '@temporalio/client'

/** The reason of the termination. It shows that the rollout has changed nothing and needs no cleanup. */
export const NEVER_BEGUN = 'before a worker picked it up'

/** False if no worker has completed a task of this rollout. Such a rollout has run no step. */
export async function wasPickedUp(client: Client, run: WorkflowExecutionDescription): Promise<boolean> {
  const { history, nextPageToken } = await client.workflowService.getWorkflowExecutionHistory({
    namespace: client.options.namespace,
    execution: { workflowId: run.workflowId, runId: run.runId },
    maximumPageSize: 100,
  })
  const events = history?.events ?? []
  if (nextPageToken?.length > 0 || events[0]?.workflowExecutionStartedEventAttributes?.continuedExecutionRunId)
    return true
  return events.some((event) => event.workflowTaskCompletedEventAttributes)
}
