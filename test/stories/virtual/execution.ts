// One workflow execution without a server. It has no history: real Temporal tests the replay.

import { ActivityFailure, ApplicationFailure, CancelledFailure, msToNumber } from '@temporalio/common'
import { owners, sleep } from './clock.ts'
import { randomUUID } from './node-modules.ts'

type Handler = (...input: unknown[]) => unknown

/** A worker process, with all that it has in memory. */
export interface StoryWorker {
  readonly activities: object
  readonly whenLost: Set<() => void>
}

export interface ActivityOptions {
  readonly summary: string
  readonly heartbeatTimeout: `${number} seconds`
  readonly retry: { readonly maximumInterval: `${number} seconds` }
}

const DISPATCH_MS = 50
const LOST = Symbol('lost')
const nothing = (): void => undefined
export const log = { debug: nothing, info: nothing, warn: nothing, error: nothing }

export class Execution {
  static current: Execution
  readonly info: object
  /** True once a reset has replaced this run. Its code then never goes on. */
  isReplaced = false
  readonly handlers = new Map<string, Handler>()
  readonly conditions = new Map<() => void, () => boolean>()
  /** As in Temporal, only an event lets the workflow test its conditions again. */
  hasNews = true
  readonly notifications: { readonly event: string; readonly text: string; readonly at: number }[] = []
  readonly #earlySignals = new Map<string, unknown>()
  readonly #beganMs = Date.now()
  readonly #worker: () => StoryWorker
  readonly #trace: (line: string) => void

  constructor(worker: () => StoryWorker, trace: (line: string) => void, memo?: object) {
    const runId = randomUUID()
    const ids = { workflowId: 'cluster-rollout/lab', runId, firstExecutionRunId: runId, originalExecutionRunId: runId }
    const history = { historyLength: 1, historySize: 1, unsafe: {} }
    this.info = { ...ids, ...history, namespace: 'default', taskQueue: 'noderoll', memo }
    this.#worker = worker
    this.#trace = trace
    Execution.current = this
  }

  /** Resets the workflow to its start. The new run gets this signal before its first step. */
  reset(signal: string, input: unknown): Execution {
    this.isReplaced = true
    const next = new Execution(this.#worker, this.#trace)
    Object.assign(next.info, this.info, { runId: randomUUID() })
    next.#earlySignals.set(signal, input)
    return next
  }

  setHandler(name: string, handler: Handler): void {
    this.handlers.set(name, handler)
    if (this.#earlySignals.has(name)) handler(this.#earlySignals.get(name))
    this.#earlySignals.delete(name)
  }

  /** Sends a signal or a query. */
  send(name: string, ...input: unknown[]): unknown {
    const handler = this.handlers.get(name)
    if (handler === undefined) throw new Error(`the workflow has no handler for ${name}`)
    this.hasNews = true
    return asPayload(handler(...input))
  }

  notify(event: string, text: string): void {
    this.#trace(`@ ${event}`)
    this.notifications.push({ event, text, at: (Date.now() - this.#beganMs) / 1000 })
  }

  wake(): boolean {
    if (!this.hasNews) return false
    const met = [...this.conditions].filter(([, test]) => test())
    for (const [end] of met) end()
    this.hasNews = met.length > 0
    return this.hasNews
  }

  async runActivity(name: string, input: unknown[], options: ActivityOptions, signal: AbortSignal): Promise<unknown> {
    const payload = asPayload(input)
    const info = {
      scheduledTimestampMs: Date.now(),
      workflowExecution: this.info,
      heartbeatDetails: undefined as unknown,
    }
    const heartbeat = (details: unknown): void => {
      info.heartbeatDetails = details
    }
    this.#trace(`${name}: ${options.summary}`)
    for (let attempt = 1; ; attempt++) {
      const own = { ...info, attempt, currentAttemptScheduledTimestampMs: Date.now() }
      await sleep(DISPATCH_MS)
      try {
        signal.throwIfAborted()
        return asPayload(await this.#attempt(name, payload, { info: own, heartbeat, cancellationSignal: signal }))
      } catch (error) {
        const isFinal = error instanceof CancelledFailure || (error instanceof ApplicationFailure && error.nonRetryable)
        if (isFinal) throw new ActivityFailure('Activity task failed', name, '1', undefined, 'worker', error)
        if (error === LOST) await sleep(msToNumber(options.heartbeatTimeout))
        else if (!(error instanceof ApplicationFailure)) throw error
        this.#trace(`${name} is retried: ${String(error)}`)
        await sleep(Math.min(1000 * 2 ** (attempt - 1), msToNumber(options.retry.maximumInterval)))
      } finally {
        this.hasNews = true
      }
    }
  }

  #attempt(name: string, input: unknown[], fields: object): Promise<unknown> {
    const worker = this.#worker()
    const handle = {
      signal: async (signal: string, value: unknown) => this.send(signal, value),
      query: async (query: { name: string }) => this.send(query.name),
    }
    const client = { workflow: { getHandle: () => handle }, withAbortSignal: (_: unknown, act: Handler) => act() }
    const context = { ...fields, client, log, beganMs: performance.now(), isLost: false }
    return new Promise((resolve, reject) => {
      const lose = (): void => {
        context.isLost = true
        reject(LOST)
      }
      worker.whenLost.add(lose)
      const running: Promise<unknown> = owners.run(context, () => Reflect.get(worker.activities, name)(...input))
      running.finally(() => worker.whenLost.delete(lose)).then(resolve, reject)
    })
  }
}

export function asPayload<T>(value: T): T {
  return value === undefined ? value : JSON.parse(JSON.stringify(value))
}
