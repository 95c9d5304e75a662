import { refusedByBudgets } from '../../core/drain/disruption-budgets.js'
import { mayBeTied, mayStoreFor, tiedPods } from '../../core/drain/ties.js'
import { sayFinding } from '../../core/findings/finding.js'
import type { NodeRecord } from '../../core/model/node.js'
import type { PodRecord } from '../../core/model/pods.js'
import type { Step } from '../run/define-step.js'
import type { DrainOwner } from './drain-owner.js'
import { type VolumeReader, volumeReader } from './read-volumes.js'

/** Other nodes and the budgets change during a drain. noderoll checks them again after this time. */
const READ_AGAIN_MS = 1_500

/** Knows which pods of one drain are tied to their node, and so go last. */
export class LastPods {
  readonly #step: Step
  readonly #owner: DrainOwner
  readonly #volumes: VolumeReader
  readonly #seen = new Set<string>()
  readonly #freed = new Set<string>()
  #tied = new Map<string, PodRecord>()
  #readAtMs = Number.NEGATIVE_INFINITY
  #refused: { readonly uids: ReadonlySet<string>; readonly atMs: number } | undefined

  constructor(step: Step, owner: DrainOwner) {
    this.#step = step
    this.#owner = owner
    this.#volumes = volumeReader(step)
  }

  get warnings(): string[] {
    return this.#volumes.unchecked.map(sayFinding)
  }

  async read(pods: readonly PodRecord[], node: NodeRecord): Promise<void> {
    // The pods of a broken node are down already.
    const candidates = node.ready === 'ready' ? pods.filter(mayBeTied) : []
    if (performance.now() - this.#readAtMs < READ_AGAIN_MS && candidates.every(({ uid }) => this.#seen.has(uid))) return
    const { connections, attempt } = this.#step
    const nodes = candidates.length === 0 ? [] : await connections.cluster.recentNodes(attempt.signal)
    this.#tied = new Map(tiedPods(await this.#volumes.addTo(candidates), nodes).map((pod) => [pod.uid, pod]))
    this.#readAtMs = performance.now()
    for (const { uid } of candidates) this.#seen.add(uid)
  }

  readonly isTied = ({ uid }: PodRecord): boolean => this.#tied.has(uid)

  readonly goesLast = (pod: PodRecord): boolean =>
    this.isTied(pod) && !this.#freed.has(pod.uid) && this.#owner.mayWait?.(pod) !== false

  /** Returns the last pods whose budgets would make the drain wait. After the first empty answer, all pods may go. */
  async refused(pods: readonly PodRecord[]): Promise<PodRecord[]> {
    const { connections, attempt } = this.#step
    const known = this.#refused
    if (pods.length < 2) return []
    if (known === undefined || (known.uids.size > 0 && performance.now() - known.atMs >= READ_AGAIN_MS)) {
      const found = refusedByBudgets(pods, await connections.cluster.budgets(null, attempt.signal))
      this.#refused = { uids: new Set(found.map(({ uid }) => uid)), atMs: performance.now() }
    }
    return pods.filter(({ uid }) => this.#refused?.uids.has(uid))
  }

  /** Gives up the protection of the pods for whose volumes all `blocking` pods may be waiting. */
  freeUsersOf(blocking: readonly PodRecord[]): void {
    for (const pod of this.#tied.values())
      if (blocking.every((server) => mayStoreFor(server, pod))) this.#freed.add(pod.uid)
  }
}
