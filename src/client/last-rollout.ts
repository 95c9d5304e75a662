import { type Client, type WorkflowExecutionDescription as Run, WorkflowNotFoundError } from '@temporalio/client'
import { runsOf } from './list-rollouts.ts'
import { firstRequest, rolloutWorkflowId, WORKFLOW } from './running-rollouts.ts'

/** A Temporal Schedule appends its time to the workflow id. */
const SCHEDULED = /^-\d{4}-\d\d-\d\dT[\d:]{8}Z$/

/** Returns the default workflow id, or the id of a scheduled rollout that has ended later. */
export async function lastRolloutId(client: Client, cluster: string): Promise<string> {
  const id = rolloutWorkflowId(cluster)
  const query = `WorkflowId BETWEEN ${JSON.stringify(`${id}-2`)} AND ${JSON.stringify(`${id}-3`)}`
  // Temporal lists the latest end first.
  for await (const { workflowId } of client.workflow.list({ query })) {
    if (!SCHEDULED.test(workflowId.slice(id.length))) continue
    return (await endMs(client, workflowId)) > (await endMs(client, id)) ? workflowId : id
  }
  return id
}

/** Returns the spec of the latest rollout, or null. Temporal's list can lack a new run, and still have a deleted one. */
export async function lastRequest(client: Client, cluster: string): Promise<unknown> {
  const requestOf = (run: Run): Promise<unknown> => unlessDeleted(firstRequest(client, run.workflowId, run.runId))
  const usual = await unlessDeleted(client.workflow.getHandle(rolloutWorkflowId(cluster)).describe())
  const ofUsual = usual && (await requestOf(usual))
  if (ofUsual !== null && usual?.closeTime === undefined) return ofUsual
  for await (const { run: row } of runsOf(client, [WORKFLOW.rollout], cluster)) {
    const run = await unlessDeleted(client.workflow.getHandle(row.workflowId, row.runId).describe())
    if (run === null) continue
    if (ofUsual !== null && endOf(usual) >= endOf(run)) break
    const request = await requestOf(run)
    if (request !== null) return request
  }
  return ofUsual
}

async function endMs(client: Client, workflowId: string): Promise<number> {
  return endOf(await unlessDeleted(client.workflow.getHandle(workflowId).describe()))
}

function endOf(run: Run | null): number {
  return run === null ? 0 : (run.closeTime?.getTime() ?? Number.POSITIVE_INFINITY)
}

async function unlessDeleted<T>(read: Promise<T>): Promise<T | null> {
  try {
    return await read
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return null
    throw error
  }
}
