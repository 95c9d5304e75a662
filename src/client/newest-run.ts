import type { Client } from '@temporalio/client'

/** The value of `HISTORY_EVENT_FILTER_TYPE_CLOSE_EVENT` in Temporal's API. */
const CLOSE_EVENT = 2

/** Returns the latest run of the rollout that began with `firstRunId`. Ignores later rollouts with this workflow id. */
export async function newestRun(client: Client, workflowId: string, firstRunId: string): Promise<string> {
  const { runId, raw } = await client.workflow.getHandle(workflowId).describe()
  if (raw.workflowExecutionInfo?.firstRunId === firstRunId) return runId
  for (let run = firstRunId; ;) {
    const next = (await resetTo(client, workflowId, run)) ?? (await continuedIn(client, workflowId, run))
    if (next === null) return run
    run = next
  }
}

/** A reset terminates a run, but its rollout goes on in another one. */
export async function isReplacedByReset(client: Client, workflowId: string, runId: string): Promise<boolean> {
  if ((await resetTo(client, workflowId, runId)) !== null) return true
  const latest = await client.workflow.getHandle(workflowId).describe()
  return (
    latest.runId !== runId &&
    latest.raw.workflowExecutionInfo?.firstRunId === (await firstRun(client, workflowId, runId))
  )
}

export async function firstRun(client: Client, workflowId: string, runId?: string): Promise<string> {
  const run = await client.workflow.getHandle(workflowId, runId).describe()
  return run.raw.workflowExecutionInfo?.firstRunId || run.runId
}

/** Older servers, such as 1.27, do not report this. */
async function resetTo(client: Client, workflowId: string, runId: string): Promise<string | null> {
  return (await client.workflow.getHandle(workflowId, runId).describe()).raw.workflowExtendedInfo?.resetRunId || null
}

async function continuedIn(client: Client, workflowId: string, runId: string): Promise<string | null> {
  const { history } = await client.workflowService.getWorkflowExecutionHistory({
    namespace: client.options.namespace,
    execution: { workflowId, runId },
    historyEventFilterType: CLOSE_EVENT,
  })
  const [end] = history?.events ?? []
  return end?.workflowExecutionContinuedAsNewEventAttributes?.newExecutionRunId || null
}
