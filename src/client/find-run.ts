import type { Client } from '@temporalio/client'
import { NoderollError } from './noderoll-error.ts'
import { clusterOf, WORKFLOW } from './running-rollouts.ts'
import { callTemporal } from './temporal-error.ts'

const DEADLINE_MS = 60_000

/** Finds the run of a rollout by the end of its id, as `noderoll list` shows it. */
export function findRun(client: Client, cluster: string, end: string): Promise<{ workflowId: string; runId: string }> {
  const find = async (): Promise<{ workflowId: string; runId: string }> => {
    for await (const run of client.workflow.list({ query: `WorkflowType = "${WORKFLOW.rollout}"` }))
      if (run.runId.endsWith(end) && (await clusterOf(client, run)) === cluster) return run
    const fix = `to see the run ids, run: noderoll list ${cluster}`
    throw new NoderollError('notFound', `no rollout of ${cluster} has the run id ${end}; ${fix}`)
  }
  const asked = { what: `rollout of ${cluster}`, workflowId: '' }
  return callTemporal(asked, () => client.withDeadline(Date.now() + DEADLINE_MS, find))
}
