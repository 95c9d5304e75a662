import { type Client, type WorkflowExecutionInfo, WorkflowNotFoundError } from '@temporalio/client'
import { type Measured, metricsQuery, NOTIFICATION_WORKFLOW } from '../../api/monitoring.ts'
import { clusterOf, WORKFLOW } from '../../client/running-rollouts.ts'
import { CODE, statusOf as grpcStatusOf } from '../../client/service-error.ts'
import { asResult } from '../../client/temporal-error.ts'
import { answerWithin } from '../../ports/deadline.ts'
import type { Seen, SeenRollout } from './exposition.ts'

const NOTICE_WORKFLOW = 'nodeNotice'
const ENDED_WITHIN_MS = 24 * 3_600_000
/** A query of an ended rollout replays its history. So report its numbers only until each Prometheus has read them. */
const MEASURED_WITHIN_MS = 15 * 60_000
/** A scrape does not wait longer for one rollout. The query continues, and serves the next scrape. */
const PATIENCE_MS = 4_000
const DEADLINE_MS = 30_000

const STATUSES: Readonly<Record<string, SeenRollout['status']>> = {
  COMPLETED: 'done',
  CANCELLED: 'cancelled',
  FAILED: 'failed',
  TERMINATED: 'terminated',
  TIMED_OUT: 'terminated',
}

/**
 * Reads the workflows of one task queue from Temporal. It counts nothing itself, so all workers report the same
 * numbers, also after a restart.
 */
export class WorkflowReader {
  readonly #client: Client
  readonly #taskQueue: string
  #answers = new Map<string, Promise<unknown>>()
  #lastAnswers = new Map<string, Promise<unknown>>()
  #reading: Promise<Seen> | null = null

  constructor(client: Client, taskQueue: string) {
    this.#client = client
    this.#taskQueue = taskQueue
  }

  /** Scrapes at the same time share one read. */
  read(): Promise<Seen> {
    this.#reading ??= this.#client
      .withDeadline(Date.now() + DEADLINE_MS, () => this.#readAll())
      .finally(() => {
        this.#reading = null
      })
    return this.#reading
  }

  async #readAll(): Promise<Seen> {
    const runs = await this.#list()
    const ofType = (wanted: string): WorkflowExecutionInfo[] => runs.filter(({ type }) => type === wanted)
    this.#lastAnswers = this.#answers
    this.#answers = new Map()
    const rollouts = await Promise.all(
      ofType(WORKFLOW.rollout)
        .sort(byEnd)
        .map((run) => this.#identify(run)),
    )
    const newest = new Map(rollouts.flatMap((one) => (one === null ? [] : [[one.cluster, one] as const])))
    return {
      rollouts: await Promise.all(
        [...newest.values()].map(async ({ run, ...rollout }) => ({ ...rollout, measured: await this.#measure(run) })),
      ),
      notices: ofType(NOTICE_WORKFLOW).map((run) => ({
        cluster: run.workflowId.split('/')[1] ?? '',
        status: statusOf(run),
      })),
      failedNotifications: ofType(NOTIFICATION_WORKFLOW).length,
    }
  }

  async #list(): Promise<WorkflowExecutionInfo[]> {
    const failedNotification = `WorkflowType = "${NOTIFICATION_WORKFLOW}" AND ExecutionStatus = "Failed"`
    const query = [
      `TaskQueue = ${JSON.stringify(this.#taskQueue)}`,
      `(WorkflowType IN ("${WORKFLOW.rollout}", "${NOTICE_WORKFLOW}") OR (${failedNotification}))`,
      `(ExecutionStatus = "Running" OR CloseTime > "${new Date(Date.now() - ENDED_WITHIN_MS).toISOString()}")`,
      'ExecutionStatus != "ContinuedAsNew"',
    ].join(' AND ')
    const runs: WorkflowExecutionInfo[] = []
    for await (const run of this.#client.workflow.list({ query })) runs.push(run)
    return runs
  }

  /** Returns null for a workflow that only stored settings, because it must not hide an earlier failure. */
  #identify(
    run: WorkflowExecutionInfo,
  ): Promise<(Omit<SeenRollout, 'measured'> & { run: WorkflowExecutionInfo }) | null> {
    const status = statusOf(run)
    const identify = async () => {
      const result = status === 'done' ? asResult(await this.#client.workflow.result(run.workflowId, run.runId)) : null
      const cluster = result?.cluster ?? (await clusterOf(this.#client, run))
      if (result?.outcome === 'stored' || typeof cluster !== 'string') return null
      return { run, cluster, status: result?.outcome === 'cancelled' ? result.outcome : status }
    }
    return this.#once(`${run.runId} ${status}`, identify).catch((error: unknown) => {
      // Temporal has deleted the run, but still lists it.
      if (error instanceof WorkflowNotFoundError || grpcStatusOf(error)?.code === CODE.notFound) return null
      throw error
    })
  }

  async #measure({ workflowId, runId, closeTime }: WorkflowExecutionInfo): Promise<Measured | null> {
    if (closeTime !== undefined && Date.now() - closeTime.getTime() > MEASURED_WITHIN_MS) return null
    const handle = this.#client.workflow.getHandle(workflowId, runId)
    const measure = async (): Promise<Measured> => {
      // The answer changes only with the history. So a rollout that sleeps for days needs no query.
      const { historyLength } = await handle.describe()
      return this.#once(`${runId} ${historyLength}`, () => handle.query(metricsQuery))
    }
    return answerWithin(PATIENCE_MS, new AbortController().signal, measure).catch(() => null)
  }

  /** Keeps an answer as long as each scrape needs it. */
  #once<T>(key: string, ask: () => Promise<T>): Promise<T> {
    const answer = (this.#lastAnswers.get(key) as Promise<T> | undefined) ?? ask()
    this.#answers.set(key, answer)
    answer.catch(() => this.#answers.delete(key))
    return answer
  }
}

function statusOf({ status }: WorkflowExecutionInfo): SeenRollout['status'] {
  return STATUSES[status.name] ?? 'running'
}

/** Running rollouts come last, and the oldest of them at the very end: it holds the Lease. */
function byEnd(a: WorkflowExecutionInfo, b: WorkflowExecutionInfo): number {
  const endOf = (run: WorkflowExecutionInfo): number => run.closeTime?.getTime() ?? Number.MAX_SAFE_INTEGER
  return endOf(a) - endOf(b) || b.startTime.getTime() - a.startTime.getTime()
}
