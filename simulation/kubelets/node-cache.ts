import { Changes } from '../changes.ts'
import type { NodeObject } from './node-object.ts'

/** Caches the newest known version of each Node, from watch events and from the kubelets' own writes. */
export class NodeCache {
  readonly changes = new Changes<string>()
  readonly #nodes = new Map<string, NodeObject>()
  #synced = false

  /**
   * False until the first list of Nodes has arrived. Before that, a Node can exist although the cache does not contain
   * it.
   */
  get synced(): boolean {
    return this.#synced
  }

  get(name: string): NodeObject | undefined {
    return this.#nodes.get(name)
  }

  replaceAll(nodes: readonly NodeObject[]): void {
    this.#synced = true
    const gone = new Set(this.#nodes.keys())
    this.#nodes.clear()
    for (const node of nodes) {
      gone.delete(node.metadata.name)
      this.#nodes.set(node.metadata.name, node)
    }
    for (const name of [...gone, ...this.#nodes.keys()]) this.changes.emit(name)
  }

  put(node: NodeObject): void {
    const { name, uid, resourceVersion } = node.metadata
    const known = this.#nodes.get(name)?.metadata
    // Ignore a watch event if the cache already has a newer version from the response to a write.
    if (known?.uid === uid && BigInt(known.resourceVersion) >= BigInt(resourceVersion)) return
    this.#nodes.set(name, node)
    this.changes.emit(name)
  }

  remove(name: string, uid: string): void {
    if (this.#nodes.get(name)?.metadata.uid !== uid) return
    this.#nodes.delete(name)
    this.changes.emit(name)
  }
}
