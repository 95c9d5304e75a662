import { selectsPod } from '../../core/drain/disruption-budgets.js'
import {
  type Cause,
  lossOf,
  maySpareAll,
  nextPods,
  type Pace,
  type PaceFacts,
  patienceSeconds,
  sharedClaims,
} from '../../core/drain/pace.js'
import { servesManyNodes } from '../../core/drain/volumes.js'
import type { BudgetRecord, PodRecord } from '../../core/pods.js'
import { podsAtOnce } from '../../core/workloads/allowance.js'
import type { Disturbed } from '../../core/workloads/ledger.js'
import { APPS_KINDS, partsOf, type Workload, type WorkloadId } from '../../core/workloads/workload.js'
import type { Kept } from '../../ports/watching.js'
import type { Step } from '../run/define-step.js'
import type { WorkloadReader } from '../workloads/workload-reader.js'

/** While pods wait, noderoll reads their workload at this interval, because another client can scale or delete it. */
const READ_AGAIN_MS = 10_000

/** What the workloads of one drain share. */
export interface Pacing {
  readonly step: Step
  readonly pace: Pace
  readonly limitSeconds: number
  readonly released: ReadonlySet<string>
  budgets(): Promise<readonly BudgetRecord[]>
  onChange(): void
}

/** The pods to evict now, and why the others must wait. */
export interface Turn {
  readonly next: readonly PodRecord[]
  readonly why: string
}

/** Decides when the pods of one workload may leave. It watches them only if they cannot all leave at once. */
export class PacedWorkload {
  readonly #id: WorkloadId
  readonly #pacing: Pacing
  #before: Disturbed | undefined
  #workload: Workload | null = null
  #readAtMs = Number.NEGATIVE_INFINITY
  #pods: Kept<PodRecord> | undefined
  #isFirstTurn = true
  #isExempt: boolean | undefined
  #waiting: { readonly cause: Cause; readonly sinceMs: number } | undefined
  readonly #waitedOut = new Set<Cause>()

  constructor(id: WorkloadId, pacing: Pacing) {
    this.#id = id
    this.#pacing = pacing
    this.#before = pacing.pace.baselines.find((one) => one.id === id)
  }

  /** `held`: the Ready pods of the workload that the drain wants to evict. */
  async turn(held: readonly PodRecord[], reader: WorkloadReader): Promise<Turn> {
    const { step, pace, released } = this.#pacing
    const all: Turn = { next: held, why: '' }
    // After an eviction, only the pods show the loss at once. The status and the choice of the node lag behind.
    const isUntouched = this.#isFirstTurn && step.attempt.isFirst && pace.start !== 'continued'
    this.#isFirstTurn = false
    if (this.#isExempt || (isUntouched && this.#isCoveredByChoice(held.length))) return all
    const workload = await this.#read(reader)
    if (workload === null || workload.wanted <= 1) return all
    const { wanted, revision } = workload
    // This pod has arrived since the choice, perhaps from another drain that is still evicting.
    const isSurprise = pace.start === 'checked' && this.#before === undefined
    this.#before ??= { id: this.#id, ready: wanted, wanted, revision, atMs: pace.sinceMs }
    const before = this.#before
    if (isUntouched && !isSurprise && maySpareAll(before, workload, held.length, pace.policy)) return all
    const budgets = await this.#pacing.budgets()
    if (held.every((pod) => budgets.some((budget) => selectsPod(budget, pod)))) return all
    const facts: PaceFacts = { before, workload, pods: await this.#watch(workload), released, held, nowMs: Date.now() }
    this.#isExempt ??= await this.#mustMoveTogether(facts)
    if (this.#isExempt) return all
    const { pods, cause } = lossOf(facts)
    const next = nextPods(facts, pods > 0 && this.#hasWaitedOut(cause, facts) ? 0 : pods, pace.policy)
    if (next.length > 0) this.#waiting = undefined
    const { why } = lossOf({ ...facts, released: new Set([...released, ...next.map(({ uid }) => uid)]) })
    return { next, why }
  }

  close(): void {
    this.#pods?.close()
    this.#pods = undefined
  }

  #isCoveredByChoice(pods: number): boolean {
    const { start, policy } = this.#pacing.pace
    const before = this.#before
    return start === 'checked' && before !== undefined && pods <= podsAtOnce(before, before, policy.maxUnavailable)
  }

  async #read(reader: WorkloadReader): Promise<Workload | null> {
    const isOperator = !APPS_KINDS.includes(partsOf(this.#id).kind)
    if (performance.now() - this.#readAtMs < READ_AGAIN_MS) return this.#workload
    const found = await reader.workload(this.#id)
    // The number of an operator's pods falls with each eviction, so only the first count shows how many it wants.
    this.#workload = found && isOperator ? { ...found, wanted: this.#before?.wanted ?? found.wanted } : found
    this.#readAtMs = isOperator ? Number.POSITIVE_INFINITY : performance.now()
    return this.#workload
  }

  #watch({ selector }: Workload): Promise<readonly PodRecord[]> {
    const { step, onChange } = this.#pacing
    this.#pods ??= step.connections.cluster.keepPods(partsOf(this.#id).namespace, selector, onChange)
    return this.#pods.current(step.attempt.signal)
  }

  /** True if the pods share a volume that only one node can use. No successor starts until the last of them has left. */
  async #mustMoveTogether(facts: PaceFacts): Promise<boolean> {
    const { connections, attempt } = this.#pacing.step
    for (const name of sharedClaims(facts)) {
      const accessModes = await connections.cluster.accessModesOf(partsOf(this.#id).namespace, name, attempt.signal)
      if (!servesManyNodes(accessModes)) return true
    }
    return false
  }

  #hasWaitedOut(cause: Cause, facts: PaceFacts): boolean {
    if (this.#waitedOut.has(cause)) return true
    const { pace, limitSeconds } = this.#pacing
    const nowMs = performance.now()
    if (this.#waiting?.cause !== cause) this.#waiting = { cause, sinceMs: nowMs }
    if (nowMs - this.#waiting.sinceMs < patienceSeconds(cause, facts, pace, limitSeconds) * 1000) return false
    // Each eviction leaves a short gap until the controller creates the successor, so that cause needs a new wait.
    if (cause !== 'notCreated') this.#waitedOut.add(cause)
    return true
  }
}
