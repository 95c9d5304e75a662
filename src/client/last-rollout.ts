import { type Client, WorkflowNotFoundError } from '@temporalio/client'
import { rolloutWorkflowId } from './running-rollouts.js'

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

async function endMs(client: Client, workflowId: string): Promise<number> {
  try {
    return (await client.workflow.getHandle(workflowId).describe()).closeTime?.getTime() ?? Number.POSITIVE_INFINITY
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return 0
    throw error
  }
}
