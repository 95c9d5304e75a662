import { setTimeout as sleep } from 'node:timers/promises'
import type { NodeChange, NodeRecord } from '../../../core/model/node.ts'
import { RECENT_SECONDS } from '../../../ports/cluster.ts'
import { unlessAborted } from '../../../ports/deadline.ts'
import { isFinal } from '../../../ports/errors.ts'
import { allowsSlowReads } from '../../../ports/slow-reads.ts'
import type { Watching } from '../../../ports/watching.ts'
import type { KubernetesApi } from '../client/api.ts'
import { find, list } from '../client/objects.ts'
import { Watch, type WatchEvent } from '../client/watch.ts'
import { withProvenBootIds } from './boot-ids.ts'
import { NodeCacheContent } from './node-cache-content.ts'
import { NODE, nodeRecord, readNode, type WireNode } from './node-record.ts'
import { nodePath, patchNode } from './nodes.ts'

const PATH = '/api/v1/nodes'
/** Time until an unused watch is stopped. A watch is expensive: it receives every status report of every kubelet. */
const IDLE_MS = 300_000
const CATCH_UP_MS = 2_000
const BEAT_MS = 2_000
/** If `#beat` has not run for this time, the process was paused, and the cached nodes may be out of date. */
const PAUSED_MS = 10_000

/**
 * Caches the Node objects of the cluster, and updates them through a watch. `recent` lists the nodes again if the API
 * server has sent nothing for a minute.
 */
export class NodeCache {
  readonly #api: KubernetesApi
  readonly #content = new NodeCacheContent()
  readonly #listeners = new Set<() => void>()
  #currentAtMs = Number.NEGATIVE_INFINITY
  #usedAtMs = Number.NEGATIVE_INFINITY
  #beatAtMs = Number.NEGATIVE_INFINITY
  #refreshing: Promise<NodeRecord[]> | null = null
  #watch: Watch | null = null
  #beating: NodeJS.Timeout | undefined

  constructor(api: KubernetesApi) {
    this.#api = api
  }

  /** Returns all nodes. The data is at most `RECENT_SECONDS` old, and never older than the data of an earlier call. */
  async recent(signal: AbortSignal): Promise<NodeRecord[]> {
    signal.throwIfAborted()
    this.#keepWatching()
    if (this.#isFresh()) return this.#content.records()
    return await unlessAborted(this.#refresh(), signal).catch((error: unknown) => {
      // The shared list keeps its time limit, because the check before a cordon uses it.
      if (!allowsSlowReads(signal) || isFinal(error)) throw error
      return this.now(signal)
    })
  }

  /** Returns the nodes as they were last read, without starting a watch. */
  async known(signal: AbortSignal): Promise<NodeRecord[]> {
    return this.#content.isEmpty ? await this.now(signal) : this.#content.records()
  }

  /** Waits until the watch has reached this version. Lists the nodes if that takes too long. */
  async since(resourceVersion: string, signal: AbortSignal): Promise<NodeRecord[]> {
    this.#keepWatching()
    const untilMs = performance.now() + CATCH_UP_MS
    while (!((this.#content.position ?? 0) >= Number(resourceVersion))) {
      if (performance.now() > untilMs) return await this.now(signal)
      await unlessAborted(sleep(2), signal)
    }
    return this.#content.records()
  }

  /** Lists all nodes from the API server. The result includes every change made before the call. */
  async now(signal: AbortSignal): Promise<NodeRecord[]> {
    const before = this.#content.position
    const askedAtMs = performance.now()
    const call = { doing: 'list the nodes', path: PATH }
    const { items, resourceVersion } = await list(this.#api, call, readNode, signal)
    this.#content.listed(items, resourceVersion, before)
    this.#currentAtMs = Math.max(this.#currentAtMs, askedAtMs)
    return withProvenBootIds(items)
  }

  /** Calls `listener` when the result of `recent` may have changed. */
  onChange(listener: () => void): Watching {
    // Wrap the listener, so that a caller can register the same function twice.
    const called = () => listener()
    this.#listeners.add(called)
    // The nodes may have changed since the caller read them, so call the listener once now.
    if (this.#watch !== null) called()
    this.#keepWatching()
    return { close: () => this.#listeners.delete(called) }
  }

  /** Reads one node from the API server, and updates the cache. */
  async one(name: string, signal: AbortSignal): Promise<NodeRecord | null> {
    const before = this.#content.kept(name)
    const node = await find(this.#api, { doing: `read node ${name}`, path: nodePath(name) }, NODE, signal)
    if (node !== null) return await this.#seen(node, signal)
    this.#content.missing(name, before)
    return null
  }

  async patch(name: string, resourceVersion: string, change: NodeChange, signal: AbortSignal): Promise<NodeRecord> {
    return await this.#seen(await patchNode(this.#api, name, resourceVersion, change, signal), signal)
  }

  /** Stops the watch. The next call to `recent` or `onChange` starts it again. */
  close(): void {
    this.#watch?.close()
    this.#watch = null
    clearInterval(this.#beating)
  }

  async #seen(node: WireNode, signal: AbortSignal): Promise<NodeRecord> {
    // List all nodes first: noderoll must know whether another node has the same boot id.
    if (this.#content.isEmpty) await this.now(signal)
    const record = nodeRecord(node)
    this.#content.seen(record)
    return this.#content.proven(record)
  }

  #isFresh(): boolean {
    const now = performance.now()
    if (this.#content.position === null || now - this.#beatAtMs > PAUSED_MS) return false
    return now - this.#currentAtMs < RECENT_SECONDS * 1000
  }

  /** Lists the nodes again. All waiting callers share one request, so no caller can cancel it. */
  #refresh(): Promise<NodeRecord[]> {
    this.#refreshing ??= this.now(new AbortController().signal)
      // Nodes that were read or written meanwhile may be newer than the list, so return the cached records.
      .then(() => this.#content.records())
      .finally(() => {
        this.#refreshing = null
      })
    return this.#refreshing
  }

  #keepWatching(): void {
    this.#usedAtMs = performance.now()
    if (this.#watch !== null) return
    this.#beatAtMs = performance.now()
    // The cache may have missed changes while no watch was running. So the next call to `recent` must list the nodes.
    this.#currentAtMs = Number.NEGATIVE_INFINITY
    this.#watch = new Watch(
      this.#api,
      { what: 'all nodes', path: PATH, query: {} },
      { begin: (signal) => this.#begin(signal), tell: (event) => this.#tell(event) },
    )
    this.#beating = setInterval(() => this.#beat(), BEAT_MS).unref()
  }

  #beat(): void {
    const now = performance.now()
    if (this.#listeners.size > 0) this.#usedAtMs = now
    if (now - this.#usedAtMs > IDLE_MS) this.close()
    if (now - this.#beatAtMs > PAUSED_MS) this.#watch?.renew()
    this.#beatAtMs = now
  }

  async #begin(signal: AbortSignal): Promise<string> {
    await unlessAborted(this.#refresh(), signal)
    // Without numeric resource versions, the cache cannot use a watch. Do not call the listeners: they would call
    // `recent`, which starts the watch again.
    if (this.#content.position === null) this.close()
    else this.#changed()
    return String(this.#content.position)
  }

  #tell({ type, object }: WatchEvent): void {
    const node = type === 'BOOKMARK' ? null : readNode(object)
    const isCurrent = this.#content.happened(type, object.metadata?.resourceVersion ?? null, node)
    const now = performance.now()
    if (isCurrent && now - this.#beatAtMs <= PAUSED_MS) this.#currentAtMs = now
    this.#changed()
  }

  #changed(): void {
    for (const listener of this.#listeners) listener()
  }
}
