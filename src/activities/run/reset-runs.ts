import { Context } from '@temporalio/activity'

type WorkflowHandle = ReturnType<Context['client']['workflow']['getHandle']>
export type RunEvents = NonNullable<Awaited<ReturnType<WorkflowHandle['fetchHistory']>>['events']>

/** Somebody may reset again before the first reset has had an effect. So the runs of these last resets count too. */
const RECENT = { runs: 4, seconds: 600 }
const LIST_LIMIT_MS = 5_000

/** Reads the history of a run with this activity's workflow id. */
export async function eventsOf(runId: string): Promise<RunEvents> {
  const { client, info } = Context.current()
  return (await client.workflow.getHandle(info.workflowExecution?.workflowId ?? '', runId).fetchHistory()).events ?? []
}

/** Returns the histories of the runs that Temporal has terminated when a reset began this run. */
export async function* terminatedByReset(runId: string): AsyncGenerator<RunEvents> {
  const reset = (await eventsOf(runId)).find((event) => event.workflowTaskFailedEventAttributes?.newRunId === runId)
  const base = reset?.workflowTaskFailedEventAttributes?.baseRunId
  if (!base) return
  for (const other of new Set([base, ...(await latestRuns())])) {
    if (other === runId) continue
    const events = await eventsOf(other)
    const last = events.at(-1)
    const secondsBefore = Number(reset.eventTime?.seconds) - Number(last?.eventTime?.seconds)
    if (last?.workflowExecutionTerminatedEventAttributes && secondsBefore < RECENT.seconds) yield events
  }
}

/** The reset of an old run terminates a newer one, which no history names. Empty without a visibility store. */
async function latestRuns(): Promise<string[]> {
  const { client, info } = Context.current()
  const query = `WorkflowId = ${JSON.stringify(info.workflowExecution?.workflowId)}`
  const request = { namespace: client.options.namespace, query, pageSize: RECENT.runs }
  const listed = await client
    .withDeadline(Date.now() + LIST_LIMIT_MS, () => client.workflowService.listWorkflowExecutions(request))
    .catch(() => null)
  return listed?.executions.flatMap(({ execution }) => execution?.runId ?? []) ?? []
}
