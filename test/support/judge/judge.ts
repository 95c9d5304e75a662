import { setTimeout as sleep } from 'node:timers/promises'
import { type Client, defaultPayloadConverter, WorkflowFailedError, type WorkflowHandle } from '@temporalio/client'
import { asIfHealthy, harmBetween } from './harm.ts'
import type { World } from './world.ts'

/** Null if the cluster could not be read. */
type Baseline = Promise<World | null>

/**
 * Knows a further part of the world. The judge calls it at the start of a rollout. After "done", the returned function
 * gets the request and the result, and returns its objections.
 */
export type Witness = () => (request: unknown, result: Result) => Promise<string[]>

interface Followed {
  readonly client: Client
  readonly workflowId: string
  readonly runId: string
  /** Resolves when the rollout has ended, and the judge has read the world. */
  readonly seen: Promise<void>
}

interface Result {
  readonly outcome?: string
  readonly skipped?: readonly { readonly name: string }[]
  readonly done?: { readonly names: readonly string[] }
  readonly pools?: readonly { readonly outOfDate: number }[]
  readonly openChanges?: readonly unknown[]
}

/** A test can start a rollout while the API server hangs, so the judge must not wait long for a baseline. */
const BASELINE_MS = 10_000
const END_MS = 30_000
const DESCRIBE_MS = 10_000

/**
 * Checks the rollouts of one test. After "done", each node or its replacement, and each workload, must be at least as
 * healthy as before the change began. The judge reads the world once at the end, and does not wait for a recovery.
 */
export class Judge {
  readonly #read: (limitMs: number) => Promise<World>
  readonly #followed: Followed[] = []
  readonly #unseen = new Set<Followed>()
  readonly #excused = new Set<string>()
  readonly #ends: { readonly before: World | null; readonly after: World | string }[] = []
  readonly #witnesses: Witness[] = []
  readonly #heard: string[] = []
  readonly #closed = new AbortController()
  #baseline: Baseline | null = null

  constructor(read: (limitMs: number) => Promise<World>) {
    this.#read = read
  }

  excuse(name: string): void {
    this.#excused.add(name)
  }

  hear(witness: Witness): void {
    this.#witnesses.push(witness)
  }

  /** Reads the baseline, unless an earlier rollout has left its change unfinished. */
  async beforeRollout(): Promise<void> {
    this.#baseline ??= this.#read(BASELINE_MS).catch(() => null)
    await this.#baseline
  }

  knows(runId: string): boolean {
    return this.#followed.some((one) => one.runId === runId)
  }

  /** Watches for the end of a rollout that has not changed anything yet. Does nothing for a known run. */
  async follow(client: Client, workflowId: string, runId: string): Promise<void> {
    if (this.knows(runId)) return
    const hasBaseline = this.beforeRollout()
    this.#add(client, workflowId, runId, this.#baseline)
    await hasBaseline
  }

  /** Waits until the judge has read the world after a rollout that is done. The test may then change the world. */
  async untilSeen(client: Client, handle: WorkflowHandle): Promise<void> {
    const { firstExecutionRunId, signaledRunId } = handle as { firstExecutionRunId?: string; signaledRunId?: string }
    const runId = firstExecutionRunId ?? signaledRunId ?? (await handle.describe()).runId
    const known = this.#followed.find((one) => one.runId === runId)
    await (known ?? this.#add(client, handle.workflowId, runId, this.#baseline)).seen
  }

  /** Stops following, and returns what speaks against the rollouts that were done. */
  async objections(): Promise<string[]> {
    await Promise.all([...this.#unseen].map((one) => this.#untilSeenIfCompleted(one)))
    this.#closed.abort()
    const objections = this.#ends.flatMap(({ before, after }) =>
      typeof after === 'string'
        ? `the cluster could not be read (${after})`
        : harmBetween(before ?? asIfHealthy(after), after, this.#excused),
    )
    return [...new Set([...objections, ...this.#heard])]
  }

  #add(client: Client, workflowId: string, runId: string, baseline: Baseline | null): Followed {
    const followed = { client, workflowId, runId, seen: this.#see(client, workflowId, runId, baseline) }
    this.#followed.push(followed)
    this.#unseen.add(followed)
    void followed.seen.then(() => this.#unseen.delete(followed))
    return followed
  }

  async #see(client: Client, workflowId: string, runId: string, baseline: Baseline | null): Promise<void> {
    const questions = this.#witnesses.map((witness) => witness())
    const handle = client.workflow.getHandle(workflowId, runId)
    const result = await this.#resultOf(client, handle)
    if (result?.outcome !== 'done') return
    const isUnfinished = result.openChanges?.length || result.pools?.some(({ outOfDate }) => outOfDate > 0)
    if (!isUnfinished && this.#baseline === baseline) this.#baseline = null
    this.#ends.push({ after: await this.#read(END_MS).catch(String), before: await baseline })
    for (const ask of questions) {
      const answer = requestOf(handle).then((request) => ask(request, result))
      this.#heard.push(...(await answer.catch((error) => [`the hosts could not be read (${error})`])))
    }
  }

  /** Asks again after errors of Temporal, because some tests restart it. */
  async #resultOf(client: Client, handle: WorkflowHandle): Promise<Result | null> {
    const { signal } = this.#closed
    while (!signal.aborted) {
      try {
        return await client.withAbortSignal(signal, () => handle.result())
      } catch (error) {
        if (error instanceof WorkflowFailedError) return null
        await sleep(200)
      }
    }
    return null
  }

  async #untilSeenIfCompleted({ client, workflowId, runId, seen }: Followed): Promise<void> {
    const describe = () => client.workflow.getHandle(workflowId, runId).describe()
    const found = await client.withDeadline(Date.now() + DESCRIBE_MS, describe).catch(() => null)
    if (found?.status.name === 'COMPLETED') await seen
  }
}

async function requestOf(handle: WorkflowHandle): Promise<unknown> {
  const { events } = await handle.fetchHistory()
  return defaultPayloadConverter.fromPayload(
    events?.[0]?.workflowExecutionStartedEventAttributes?.input?.payloads?.[0] ?? {},
  )
}
