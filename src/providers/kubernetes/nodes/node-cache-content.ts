import type { NodeRecord } from '../../../core/model/node.ts'
import { withProvenBootId, withProvenBootIds } from './boot-ids.ts'

/** Stores the nodes of the cache. Old data that arrives late never replaces a newer version of a node. */
export class NodeCacheContent {
  #kept = new Map<string, NodeRecord>()
  #position: number | null = null

  /** The cache contains all changes up to this resource version. Null if the resource versions are not numbers. */
  get position(): number | null {
    return this.#position
  }

  /** True before the first complete node list. noderoll needs this list to detect nodes that share a boot id. */
  get isEmpty(): boolean {
    return this.#kept.size === 0
  }

  /**
   * Stores a complete node list. `before` is the value that `position` had when the list was requested. A list with a
   * lower version shows that the cluster was restored from a backup. Such a list replaces all nodes.
   */
  listed(nodes: readonly NodeRecord[], resourceVersion: string | null, before: number | null): void {
    const listed = versionOf(resourceVersion)
    const isOlder = this.#position !== null && listed !== null && listed < this.#position
    const isRestored = isOlder && before !== null && listed < before
    // Ignore an older list: the cache has received newer data since the list was requested.
    if (isOlder && !isRestored) return
    const earlier = this.#kept
    this.#position = listed
    this.#kept = new Map(nodes.map((node) => [node.name, node]))
    if (listed === null || isRestored) return
    for (const node of earlier.values()) this.#takeIfNewer(node, listed)
  }

  /** Stores the result of a request that read or changed a single node. */
  seen(node: NodeRecord): void {
    this.#takeIfNewer(node, this.#position ?? 0)
  }

  /** Removes a node that the API server did not find. Does nothing if its cached record is no longer `before`. */
  missing(name: string, before: NodeRecord | null): void {
    if (this.kept(name) === before) this.#kept.delete(name)
  }

  kept(name: string): NodeRecord | null {
    return this.#kept.get(name) ?? null
  }

  /** Applies a watch event. `node` is null for a bookmark. Returns false and changes nothing if the event is old. */
  happened(type: string, resourceVersion: string | null, node: NodeRecord | null): boolean {
    const version = versionOf(resourceVersion)
    const before = this.#position
    if (version === null) this.#position = null
    if (before === null || version === null || version < before) return false
    this.#position = version
    if (node === null || version === before) return true
    if (type !== 'DELETED') this.#takeIfNewer(node, before)
    else if (this.#versionOf(node.name, 0) < version) this.#kept.delete(node.name)
    return true
  }

  /** Returns the nodes of the last complete list, sorted by name, and then the nodes that joined later. */
  records(): NodeRecord[] {
    return withProvenBootIds([...this.#kept.values()])
  }

  /** Removes the boot id of this node if it does not prove a restart. */
  proven(node: NodeRecord): NodeRecord {
    const isShared = [...this.#kept.values()].some(({ name, bootId }) => name !== node.name && bootId === node.bootId)
    return withProvenBootId(node, isShared)
  }

  /**
   * Stores a node if its data is newer than the data in the cache. Does not store a node that is missing in the cache
   * and older than `position`, because that node has been deleted.
   */
  #takeIfNewer(node: NodeRecord, position: number): void {
    if ((versionOf(node.resourceVersion) ?? 0) > this.#versionOf(node.name, position)) this.#kept.set(node.name, node)
  }

  #versionOf(name: string, ifMissing: number): number {
    const known = this.#kept.get(name)
    return known === undefined ? ifMissing : (versionOf(known.resourceVersion) ?? 0)
  }
}

/** Newer resource versions are larger numbers. Kubernetes has guaranteed this since version 1.35. */
function versionOf(resourceVersion: string | null): number | null {
  if (!/^[1-9]\d*$/.test(resourceVersion ?? '')) return null
  const version = Number(resourceVersion)
  return Number.isSafeInteger(version) ? version : null
}
