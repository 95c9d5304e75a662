import { type Client, type WorkflowExecutionInfo, WorkflowNotFoundError } from '@temporalio/client'
import { NoderollError } from './noderoll-error.ts'
import { CODE, statusOf, unreachable } from './service-error.ts'

/** noderoll's workflow types. Do not rename them, because users also start them with the Temporal CLI. */
export const WORKFLOW = {
  rollout: 'clusterRollout',
  plan: 'planRollout',
  status: 'clusterStatus',
  release: 'releaseCluster',
  accept: 'acceptFailure',
  uncordon: 'uncordonNodes',
} as const

/** By default, all rollouts of a cluster have the same workflow id. So Temporal refuses a second running rollout. */
export function rolloutWorkflowId(cluster: string): string {
  return `cluster-rollout/${cluster}`
}

/** While the usual workflow id runs, the list only shows whether there is a second rollout. */
const OPTIONAL_LIST_MS = 2_000

/**
 * Returns the workflow ids of all running rollouts of a cluster. The usual id needs no list, because a cancel must also
 * work while Temporal's visibility store is down.
 */
export async function runningRollouts(client: Client, cluster: string): Promise<readonly string[]> {
  const usual = rolloutWorkflowId(cluster)
  const others = (): Promise<string[]> => runningWithOtherIds(client, cluster)
  if (await isRunning(client, usual))
    return [usual, ...(await client.withDeadline(Date.now() + OPTIONAL_LIST_MS, others).catch(() => []))]
  return others().catch((cause: unknown) => {
    const message =
      `Temporal could not list the rollouts (${statusOf(cause)?.details ?? String(cause)}), and ${usual} is not running; ` +
      'try again later, or name the rollout with --workflow-id. To see the id of a running one, run: noderoll status --file SPEC'
    throw new NoderollError(unreachable(cause)?.kind ?? 'serverError', message, { cause })
  })
}

/** Checks each workflow, because Temporal's list can be outdated. */
async function runningWithOtherIds(client: Client, cluster: string): Promise<string[]> {
  const ids = new Set<string>()
  const query = `WorkflowType = "${WORKFLOW.rollout}" AND ExecutionStatus = "Running"`
  for await (const run of client.workflow.list({ query })) {
    if (run.workflowId !== rolloutWorkflowId(cluster) && (await clusterOf(client, run)) === cluster)
      ids.add(run.workflowId)
  }
  const running = await Promise.all([...ids].map((id) => isRunning(client, id)))
  return [...ids].filter((_, index) => running[index])
}

/** Rollouts that were started with the Temporal CLI have no memo, so read the cluster's name from their input. */
export async function clusterOf(client: Client, { workflowId, runId, memo }: WorkflowExecutionInfo): Promise<unknown> {
  return memo?.cluster ?? clusterIn(await inputOf(client, workflowId, runId))
}

/** Returns the spec of a rollout as the user wrote it, or null if Temporal has deleted the first run. */
export async function firstRequest(client: Client, workflowId: string, runId?: string): Promise<unknown> {
  const run = await client.workflow.getHandle(workflowId, runId).describe()
  try {
    return (await inputOf(client, workflowId, run.raw.workflowExecutionInfo?.firstRunId || run.runId))[0] ?? null
  } catch (error) {
    if (statusOf(error)?.code === CODE.notFound) return null
    throw error
  }
}

export async function isRunning(client: Client, workflowId: string): Promise<boolean> {
  try {
    return (await client.workflow.getHandle(workflowId).describe()).closeTime === undefined
  } catch (error) {
    if (error instanceof WorkflowNotFoundError) return false
    throw error
  }
}

async function inputOf(client: Client, workflowId: string, runId: string): Promise<readonly unknown[]> {
  const { history } = await client.workflowService.getWorkflowExecutionHistory({
    namespace: client.options.namespace,
    execution: { workflowId, runId },
    maximumPageSize: 1,
  })
  const [started] = history?.events ?? []
  let payloads = started?.workflowExecutionStartedEventAttributes?.input?.payloads ?? []
  const { payloadCodecs, payloadConverter } = client.options.loadedDataConverter
  for (const codec of payloadCodecs.toReversed()) payloads = await codec.decode(payloads)
  return payloads.map((payload) => payloadConverter.fromPayload(payload))
}

/** After a continue-as-new, the second argument of the workflow contains the name of the cluster. */
function clusterIn([request, next]: readonly unknown[]): unknown {
  const { cluster } = (request ?? {}) as { readonly cluster?: unknown }
  const carried = (next ?? {}) as Carried
  return cluster ?? (carried.rollout ?? carried).spec?.target?.cluster
}

/** Released versions carry the spec at the top level. */
interface Carried {
  readonly rollout?: Carried
  readonly spec?: { readonly target?: { readonly cluster: string } }
}
