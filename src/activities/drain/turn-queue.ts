import type { Claims } from '../../core/model/marks.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { Cluster } from '../../ports/cluster.ts'

const byCluster = new WeakMap<Cluster, TurnQueue>()

/** The drains of a worker decide one after the other, so their claims cannot collide. They write them in parallel. */
export class TurnQueue {
  /** By node, the claims that its drain is writing. */
  readonly reserved = new Map<string, Claims>()
  #last: Promise<unknown> = Promise.resolve()

  static of(cluster: Cluster): TurnQueue {
    return byCluster.getOrInsertComputed(cluster, () => new TurnQueue())
  }

  /** `decide` should send no request, because all other drains wait for it. */
  inTurn<T>(decide: () => Promise<T>): Promise<T> {
    const decided = this.#last.then(decide)
    this.#last = decided.catch(() => undefined)
    return decided
  }

  withReserved(nodes: readonly NodeRecord[]): readonly NodeRecord[] {
    if (this.reserved.size === 0) return nodes
    return nodes.map((node) => {
      const claims = this.reserved.get(node.name)
      return claims ? { ...node, claims } : node
    })
  }
}
