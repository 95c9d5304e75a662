import { type Comebacks, type FreeRoom, freeWithout, surelyMoves } from '../../core/drain/comeback.ts'
import { refusedByBudgets } from '../../core/drain/disruption-budgets.ts'
import { SCHEDULER_SECONDS } from '../../core/drain/pace.ts'
import { hasItsTurn, type PodStanding } from '../../core/drain/standing.ts'
import { awaitedByStorage, mayBeTied, withCompanions } from '../../core/drain/ties.ts'
import type { Urgency } from '../../core/drain/urgency.ts'
import { sayFinding } from '../../core/findings/finding.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { DEFAULT_POLICY, workloadOf } from '../../core/workloads/workload.ts'
import { PortError } from '../../ports/errors.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { type VolumeReader, volumeReader } from '../cluster/read-volumes.ts'
import { readComebacks } from '../workloads/read-comebacks.ts'
import { READS_AT_ONCE, WorkloadReader } from '../workloads/workload-reader.ts'
import type { DrainContext } from './drain-context.ts'

/** Other nodes and the budgets change during a drain. noderoll checks them again after this time. */
const READ_AGAIN_MS = 1_500

/** Knows where the pods of one drain can come back. Those that are tied to their node go last. */
export class LastPods {
  readonly #context: DrainContext
  readonly volumes: VolumeReader
  readonly #freed = new Set<string>()
  #pods: readonly PodRecord[] = []
  #found: Comebacks = { byUid: new Map(), unsure: [], isScarce: false }
  #readAtMs = Number.NEGATIVE_INFINITY
  #placedAtMs: number | null = null
  #beforeStorage: readonly string[] = []
  #isStalled = false
  #refused: { readonly uids: ReadonlySet<string>; readonly atMs: number } | undefined

  constructor(context: DrainContext) {
    this.#context = context
    this.volumes = volumeReader(context.step)
  }

  get warnings(): string[] {
    return this.volumes.unchecked.map(sayFinding)
  }

  /** True right after a pod has left for scarce room. That room looks free until its successor has a node. */
  get awaitsScheduler(): boolean {
    return this.#placedAtMs !== null
  }

  async read(leaving: readonly PodRecord[], node: NodeRecord): Promise<void> {
    const { step, input } = this.#context
    // The pods of a broken node are down already.
    const pods = node.ready === 'ready' && leaving.some(mayBeTied) ? leaving : []
    if (!this.#mustReadAgain(pods)) return
    const nodes = pods.length === 0 ? [] : await step.connections.cluster.recentNodes(step.attempt.signal)
    this.#pods = await this.volumes.addTo(pods)
    this.#found = await readComebacks(new WorkloadReader(step), this.#pods, {
      nodes,
      free: pods.length === 0 ? undefined : await this.#readFree(node, nodes),
      workloads: input.pace?.policy ?? DEFAULT_POLICY,
      earlier: this.#found.byUid,
    })
    this.#readAtMs = performance.now()
    this.#placedAtMs = null
  }

  readonly isTied = ({ uid }: PodRecord): boolean => this.#found.byUid.get(uid)?.kind === 'onlyHere'

  readonly surelyMoves = ({ uid }: PodRecord): boolean =>
    !this.#found.isScarce && surelyMoves(this.#found.byUid.get(uid))

  readonly goesLast = (pod: PodRecord): boolean =>
    this.isTied(pod) && !this.#freed.has(pod.uid) && this.#context.owner.mayWait?.(pod) !== false

  readonly goesBeforeStorage = ({ uid }: PodRecord): boolean => this.#beforeStorage.includes(uid)

  readonly urgencyOf = ({ uid }: PodRecord): Urgency =>
    this.#found.isScarce && !this.#isStalled ? (this.#found.byUid.get(uid)?.urgency ?? 'none') : 'none'

  /** Returns the last pods whose budgets or webhooks would make the drain wait. After the first empty answer, all pods may go. */
  async refused(pods: readonly PodRecord[]): Promise<PodRecord[]> {
    const known = this.#refused
    if (pods.length < 2) return []
    if (known === undefined || (known.uids.size > 0 && performance.now() - known.atMs >= READ_AGAIN_MS)) {
      const found = refusedByBudgets(pods, await new WorkloadReader(this.#context.step).budgetsFor(pods))
      const doubted = pods.filter(
        (pod) => !pod.terminating && !found.includes(pod) && known?.uids.has(pod.uid) !== false,
      )
      found.push(...(await inParallel(doubted, READS_AT_ONCE, (pod) => this.#ifDenied(pod))).flat())
      this.#refused = { uids: new Set(found.map(({ uid }) => uid)), atMs: performance.now() }
    }
    return pods.filter(({ uid }) => this.#refused?.uids.has(uid))
  }

  /** Lets the less urgent pods go, and a replica that can have the room of its `refused` primary. */
  endUrgency(refused: readonly PodRecord[]): void {
    this.#isStalled = true
    const withRoom = refused.filter((pod) => !this.isTied(pod)).map(workloadOf)
    for (const pod of this.#pods.filter((one) => withRoom.includes(workloadOf(one)))) {
      const comeback = this.#found.byUid.get(pod.uid)
      if (comeback?.kind === 'onlyHere' && comeback.lacks === 'room') this.#freed.add(pod.uid)
    }
  }

  /** Lets the tied pods go for which the storage of the node may be waiting. */
  async freeForStorage(standings: readonly PodStanding[]): Promise<void> {
    const tied = this.#pods.filter((pod) => this.isTied(pod) && !pod.terminating)
    const users = awaitedByStorage(tied, standings)
    if (users.every(this.goesBeforeStorage)) return
    const { step } = this.#context
    const budgets = await new WorkloadReader(step).budgetsFor(tied)
    const all = await step.connections.cluster.allPods('recent', step.attempt.signal)
    const others = tied.filter(({ uid }) => !standings.some((one) => one.pod.uid === uid && hasItsTurn(one)))
    this.#beforeStorage = withCompanions(users, others, budgets, all).map(({ uid }) => uid)
  }

  /** The real eviction reports each other error. */
  async #ifDenied(pod: PodRecord): Promise<PodRecord[]> {
    const { connections, attempt } = this.#context.step
    const answer = await connections.cluster.tryEviction(pod, attempt.signal).catch((error: unknown) => {
      if (!(error instanceof PortError)) throw error
    })
    return answer?.kind === 'later' && answer.webhook !== undefined ? [pod] : []
  }

  #mustReadAgain(pods: readonly PodRecord[]): boolean {
    const nowMs = performance.now()
    const present = new Set(pods.map(({ uid }) => uid))
    const hasMoved = this.#pods.some((pod) => !present.has(pod.uid) && !this.isTied(pod))
    this.#pods = this.#pods.filter(({ uid }) => present.has(uid))
    if (hasMoved && this.#found.isScarce) this.#placedAtMs = nowMs + SCHEDULER_SECONDS * 1000
    if (this.#placedAtMs !== null) return nowMs >= this.#placedAtMs || pods.length === 0
    return nowMs - this.#readAtMs >= READ_AGAIN_MS || pods.some(({ uid }) => !this.#found.byUid.has(uid))
  }

  /** A pod that does not fit on its spare must show that while its old machine exists. A notice has no time to wait. */
  async #readFree({ name }: NodeRecord, nodes: readonly NodeRecord[]): Promise<FreeRoom | undefined> {
    const { step, input, owner } = this.#context
    if (input.node?.surge || owner.unavoidable) return undefined
    return freeWithout([name], nodes, await step.connections.cluster.allPods('recent', step.attempt.signal))
  }
}
