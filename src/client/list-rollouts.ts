import { type Client, type WorkflowExecutionInfo, WorkflowNotFoundError } from '@temporalio/client'
import type { RolloutResult } from '../api/results.ts'
import { isReplacedByReset } from './newest-run.ts'
import { clusterOf, WORKFLOW } from './running-rollouts.ts'
import { asResult, temporalError } from './temporal-error.ts'

const NOTICE = 'nodeNotice'
const DEFAULT_LIST_LIMIT = 20

export interface ListOptions {
  /** Default: all clusters. */
  readonly cluster?: string | undefined
  readonly limit?: number | undefined
}

/** A rollout, or the reaction to a cloud's notice about one node. */
export interface ListedRollout {
  readonly kind: 'rollout' | 'notice'
  readonly cluster: string | null
  readonly workflowId: string
  /** The latest run of the rollout. */
  readonly runId: string
  /** `refused`: the rollout ended before it changed anything. */
  readonly outcome: RolloutResult['outcome'] | 'running' | 'refused' | 'terminated'
  readonly startedAt: string
  readonly endedAt: string | null
  readonly by: string | null
  /** The change in one line. Missing if the rollout has no plan. */
  readonly change?: string
  /** Null if the rollout has no result. */
  readonly nodesDone: number | null
  readonly notice: { readonly node: string | null; readonly type: string | null } | null
}

/** Lists the running rollouts, then the ended ones from new to old. Needs no worker. */
export async function listRollouts(client: Client, options: ListOptions): Promise<ListedRollout[]> {
  const listed: ListedRollout[] = []
  for await (const { run, cluster } of runsOf(client, [WORKFLOW.rollout, NOTICE], options.cluster)) {
    if (listed.length >= (options.limit ?? DEFAULT_LIST_LIMIT)) break
    const { workflowId, runId, memo, closeTime } = run
    if (run.status.name === 'TERMINATED' && (await isReplacedByReset(client, workflowId, runId))) continue
    const isNotice = run.type === NOTICE
    const [startedAt, end] = await Promise.all([startOf(client, run), endOf(client, run)])
    listed.push({
      kind: isNotice ? 'notice' : 'rollout',
      cluster,
      workflowId,
      runId,
      ...end,
      startedAt: startedAt.toISOString(),
      endedAt: closeTime?.toISOString() ?? null,
      by: textOrNull(memo?.by),
      ...(typeof memo?.change === 'string' && { change: memo.change }),
      notice: isNotice ? { node: textOrNull(memo?.node), type: textOrNull(memo?.type) } : null,
    })
  }
  return listed
}

/** Yields the latest run of each workflow of these types. */
export async function* runsOf(
  client: Client,
  types: readonly string[],
  wanted: string | undefined,
): AsyncGenerator<{ readonly run: WorkflowExecutionInfo; readonly cluster: string | null }> {
  const query = `WorkflowType IN ("${types.join('", "')}") AND ExecutionStatus != "ContinuedAsNew"`
  for await (const run of client.workflow.list({ query })) {
    const cluster = textOrNull(await clusterOf(client, run))
    if (wanted === undefined || wanted === cluster) yield { run, cluster }
  }
}

async function startOf({ workflow }: Client, { workflowId, runId, startTime }: WorkflowExecutionInfo): Promise<Date> {
  try {
    const first = (await workflow.getHandle(workflowId, runId).describe()).raw.workflowExecutionInfo?.firstRunId
    return first && first !== runId ? (await workflow.getHandle(workflowId, first).describe()).startTime : startTime
  } catch (error) {
    // Temporal deletes the first run of a long rollout before its last run.
    if (error instanceof WorkflowNotFoundError) return startTime
    throw error
  }
}

async function endOf(
  client: Client,
  run: WorkflowExecutionInfo,
): Promise<Pick<ListedRollout, 'outcome' | 'nodesDone'>> {
  const { workflowId, runId, closeTime, status, type } = run
  if (closeTime === undefined) return { outcome: 'running', nodesDone: null }
  try {
    const returned = await client.workflow.getHandle(workflowId, runId, { followRuns: false }).result()
    const result = type === NOTICE ? null : asResult(returned)
    return { outcome: result?.outcome ?? 'done', nodesDone: result?.done.count ?? null }
  } catch (error) {
    const ended = temporalError(error, { what: `workflow ${workflowId}`, workflowId })
    const nodesDone = ended.result?.done.count ?? null
    if (ended.type === 'Incomplete') return { outcome: 'incomplete', nodesDone }
    if (ended.kind === 'cancelled') return { outcome: 'cancelled', nodesDone }
    if (ended.kind === 'failed') return { outcome: status.name === 'TERMINATED' ? 'terminated' : 'failed', nodesDone }
    if (ended.type === null) throw ended
    return { outcome: type === NOTICE ? 'failed' : 'refused', nodesDone }
  }
}

function textOrNull(value: unknown): string | null {
  return typeof value === 'string' ? value : null
}
