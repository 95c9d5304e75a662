import { isLeftByUndo, type PodsLeft } from '../../core/drain/filters.ts'
import { stayingChange } from '../../core/marks/last-evictions.ts'
import type { NodeChange, NodeRecord } from '../../core/model/node.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { Watching } from '../../ports/watching.ts'
import { changeNode, nodeDeleted, unlessRefused } from '../node/change-node.ts'
import type { Step } from '../run/define-step.ts'
import type { DrainOwner } from './drain-owner.ts'
import { type ReturningPods, returningPods } from './returning-pods.ts'

/** Interval at which a drain checks that its rollout holds the Lease and that the node still belongs to the batch. */
const CONFIRM_MS = 5_000
/** If the last check is older than this, the drain starts no evictions, because another rollout may own the node. */
const CERTAIN_MS = 10_000

/** The Node of one drain. All reads and writes of it go through here. */
export class CordonedNode {
  readonly #step: Step
  readonly #owner: DrainOwner
  readonly #returning: ReturningPods
  #node: NodeRecord
  #hasChanged = false
  #confirmedAtMs = performance.now()

  constructor(step: Step, owner: DrainOwner, found: NodeRecord, isRepeated: boolean) {
    this.#step = step
    this.#owner = owner
    this.#node = found
    this.#returning = returningPods(owner, isRepeated)
  }

  get current(): NodeRecord {
    return this.#node
  }

  get certainUntilMs(): number {
    return this.#confirmedAtMs + CERTAIN_MS
  }

  watch(wake: () => void): Watching {
    return this.#step.connections.cluster.watchNode(this.#node.name, () => {
      this.#hasChanged = true
      wake()
    })
  }

  /** Checks that the owner still has the node. Cordons it again if another client uncordoned it (B03). */
  async mustBeMine(): Promise<void> {
    if (performance.now() - this.#confirmedAtMs >= CONFIRM_MS) await this.confirm()
    if (this.#node.unschedulable && !this.#hasChanged) return
    this.#hasChanged = false
    const { name } = this.#node
    const cordoned = await changeNode(this.#step, name, (now) => unlessRefused(this.#owner.cordonAgain(now)))
    if (cordoned === null) throw nodeDeleted(name)
    this.#node = cordoned.node
    if (cordoned.decision.kind !== 'change') return
    this.#returning.forget()
    const message = 'Another client uncordoned this node during its drain, so noderoll cordoned it again'
    await this.#step.connections.cluster.nodeEvent(this.#node, 'Warning', 'CordonedAgain', message)
  }

  async confirm(): Promise<void> {
    const nowMs = performance.now()
    this.#hasChanged = false
    this.#node = (await this.#owner.confirm()) ?? this.#node
    this.#confirmedAtMs = nowMs
  }

  /** Takes the node out of its load balancers, or returns it to them. */
  async setExcluded(exclude: boolean): Promise<void> {
    const decide = (node: NodeRecord): { change: NodeChange | null } => ({
      change: this.#owner.exclusion(node, exclude),
    })
    if (decide(this.#node).change === null) return
    const changed = await changeNode(this.#step, this.#node.name, decide, this.#node)
    if (changed === null) throw nodeDeleted(this.#node.name)
    this.#node = changed.node
  }

  /** The last check before the stop reads this mark, too. Returns true if it has grown. */
  async recordStaying(pods: readonly PodRecord[], token: string): Promise<boolean> {
    const isListed = (pod: PodRecord): boolean => isLeftByUndo(pod, this.#node.marks.attempt ?? {})
    if (pods.every(isListed)) return false
    const changed = await changeNode(this.#step, this.#node.name, (now) => ({
      change: stayingChange(now, token, pods),
    }))
    this.#node = changed?.node ?? this.#node
    return pods.every(isListed)
  }

  async recordReturning(left: PodsLeft): Promise<void> {
    this.#node = await this.#returning.record(left, this.#node)
  }
}
