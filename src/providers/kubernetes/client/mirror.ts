import { unlessAborted } from '../../../ports/deadline.ts'
import { isFinal, PortError, portErrorKind } from '../../../ports/errors.ts'
import type { Kept } from '../../../ports/watching.ts'
import type { KubernetesApi } from './api.ts'
import { list, METADATA } from './objects.ts'
import { Watch, type WatchEvent, type Watched } from './watch.ts'

/** Describes which objects a `Mirror` stores, and in which form. */
export interface Mirrored<Wire, T> extends Watched {
  /** Returns the part of `item` that a `Mirror` stores. */
  read(item: unknown): Wire
  /** True if the first list may come from the API server's cache, which can be some milliseconds old but is faster. */
  readonly beginsWithCache?: boolean
  /** Converts a stored object into the value that `current` returns. `nowMs` is the API server's time. */
  made(wire: Wire, nowMs: number): T
}

/** A local copy of a collection. All callers of `open` share one watch, which ends when the last caller closes it. */
export class Mirror<Wire, T> {
  readonly #api: KubernetesApi
  readonly #mirrored: Mirrored<Wire, T>
  readonly #listeners = new Set<{ onChange(): void }>()
  #watch: Watch | null = null
  /** Objects by UID; null until the first list. */
  #objects: Map<string, Wire> | null = null
  /** Server time minus local time. */
  #skewMs = 0
  /** The error of the last list request; null if it succeeded. */
  #problem: unknown = null
  #waiting: (() => void)[] = []

  constructor(api: KubernetesApi, mirrored: Mirrored<Wire, T>) {
    this.#api = api
    this.#mirrored = mirrored
  }

  open(onChange: () => void): Kept<T> {
    const listener = { onChange }
    this.#listeners.add(listener)
    this.#watch ??= new Watch(this.#api, this.#mirrored, {
      begin: (signal) => this.#begin(signal),
      tell: (event) => this.#tell(event),
    })
    return {
      current: (signal) => this.#current(signal),
      close: () => {
        this.#listeners.delete(listener)
        if (this.#listeners.size > 0) return
        this.#watch?.close()
        this.#watch = null
        this.#objects = null
        this.#problem = null
        this.#changed()
      },
    }
  }

  async #current(signal: AbortSignal): Promise<readonly T[]> {
    signal.throwIfAborted()
    while (this.#objects === null && this.#problem === null) {
      if (this.#watch === null)
        throw new PortError('unreachable', `could not list ${this.#mirrored.what}: the watch was closed`)
      await unlessAborted(new Promise<void>((resolve) => this.#waiting.push(resolve)), signal)
    }
    // Throw a permanent error, such as a missing permission, even if older objects are available.
    const kind = portErrorKind(this.#problem)
    if (this.#objects === null || kind === 'refused' || kind === 'notFound' || isFinal(this.#problem))
      throw this.#problem
    const nowMs = Date.now() + this.#skewMs
    return [...this.#objects.values()].map((wire) => this.#mirrored.made(wire, nowMs))
  }

  /** Lists the objects. Returns the resource version of the list. */
  async #begin(signal: AbortSignal): Promise<string> {
    const { what, path, query, read, beginsWithCache } = this.#mirrored
    // Only the first list may come from a cache. Later, the cache of another API server could be older than the stored
    // objects.
    const cached = beginsWithCache && this.#objects === null ? { resourceVersion: '0' } : {}
    const call = { doing: `list ${what}`, path, query: { ...query, ...cached } }
    const keep = (item: unknown) => [uidOf(item), read(item)] as const
    try {
      const { items, dateMs, resourceVersion } = await list(this.#api, call, keep, signal)
      signal.throwIfAborted()
      this.#objects = new Map(items)
      this.#skewMs = dateMs === null ? this.#skewMs : dateMs - Date.now()
      this.#problem = null
      return resourceVersion ?? ''
    } catch (error) {
      if (!signal.aborted) this.#problem = error
      throw error
    } finally {
      if (!signal.aborted) this.#changed()
    }
  }

  #tell({ type, object }: WatchEvent): void {
    if (type === 'BOOKMARK') return
    const uid = uidOf(object)
    if (type === 'DELETED') this.#objects?.delete(uid)
    else this.#objects?.set(uid, this.#mirrored.read(object))
    this.#changed()
  }

  #changed(): void {
    for (const resolve of this.#waiting.splice(0)) resolve()
    for (const listener of this.#listeners) listener.onChange()
  }
}

const WITH_UID = METADATA.pick({ uid: true })

function uidOf(item: unknown): string {
  return WITH_UID.safeParse((item as { metadata?: unknown })?.metadata).data?.uid ?? ''
}
