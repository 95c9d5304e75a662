import { Client, type Connection, type WorkflowClientInterceptor } from '@temporalio/client'
import type { History } from '@temporalio/common/proto-utils'
import { GENERATION } from '../../../src/api/generation.ts'
import { generationIn } from '../../../src/client/generation-of-run.ts'
import { noticeLostWorker } from './lost-worker.ts'
import { recordHistory } from './record-history.ts'
import { replay } from './replay.ts'

interface Started {
  readonly client: Client
  readonly workflowId: string
  readonly runId: string
}

/** One run of a workflow. After a continue-as-new or a reset, a workflow has several runs. */
interface Run {
  readonly runId: string
  readonly history: History
}

/** Records all workflows that a test starts, so that they can be replayed at the end of the test. */
export class StartedWorkflows {
  #started: Started[] = []

  client(connection: Connection, namespace: string): Client {
    const interceptor: WorkflowClientInterceptor = {
      startWithDetails: async (input, next) => {
        const output = await next(input)
        this.#started.push({ client, workflowId: input.options.workflowId, runId: output.runId })
        return output
      },
      signalWithStart: async (input, next) => {
        const runId = await next(input)
        this.#started.push({ client, workflowId: input.options.workflowId, runId })
        return runId
      },
    }
    const client = new Client({ connection, namespace, interceptors: { workflow: [interceptor] } })
    return client
  }

  /** Adds a workflow that another client started, such as the Temporal CLI. `terminate` then ends this workflow too. */
  async add(client: Client, workflowId: string): Promise<void> {
    const { runId } = await client.workflow.getHandle(workflowId).describe()
    this.#started.push({ client, workflowId, runId })
  }

  /** Makes Temporal stop waiting for this killed worker, so that other workers can continue its workflows. */
  async continueWithout(identity: string): Promise<void> {
    for (const { client, workflowId } of this.#started) await noticeLostWorker(client, workflowId, identity)
  }

  /** Terminates all workflows that are still running, and returns their number. */
  async terminate(): Promise<number> {
    let count = 0
    for (const { client, workflowId } of this.#started) {
      try {
        await client.workflow.getHandle(workflowId).terminate('end of the test')
        count++
      } catch (error) {
        if (!/already completed|not found/.test(String(error))) throw error
      }
    }
    return count
  }

  /** Replays the histories of all recorded workflows, including failed runs, and clears the list of workflows. */
  async replay(): Promise<void> {
    const replayed = new Set<string>()
    for (const { client, workflowId, runId } of this.#started.splice(0)) {
      for (const run of await runsFrom(client, workflowId, runId)) {
        if (replayed.has(run.runId)) continue
        replayed.add(run.runId)
        // A worker of an older release has begun this run.
        if ((generationIn(run.history.events ?? []) ?? GENERATION) < GENERATION) continue
        await recordHistory(run.history)
        await replay({ history: run.history, workflowId }).catch((cause: unknown) => {
          throw new Error(`run ${run.runId} of ${workflowId} does not replay`, { cause })
        })
      }
    }
  }
}

/** Returns this run and all later runs that continue it, after a continue-as-new or a reset. */
export async function runsFrom(client: Client, workflowId: string, first: string): Promise<readonly Run[]> {
  const runs: Run[] = []
  for (const left = [first]; ;) {
    const runId = left.shift()
    if (runId === undefined) return runs
    const handle = client.workflow.getHandle(workflowId, runId)
    const [history, { raw }] = await Promise.all([handle.fetchHistory(), handle.describe()])
    runs.push({ runId, history })
    const asNew = history.events?.at(-1)?.workflowExecutionContinuedAsNewEventAttributes?.newExecutionRunId
    const reset = raw.workflowExtendedInfo?.resetRunId
    for (const next of [asNew, reset]) if (next) left.push(next)
  }
}
