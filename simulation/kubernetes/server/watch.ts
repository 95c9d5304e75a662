import type { ServerResponse } from 'node:http'
import { ApiError } from '../objects/api-error.ts'
import type { ApiObject } from '../objects/api-object.ts'
import { apiVersionOf } from '../objects/resource.ts'
import { type Change, keyOfObject, type Store } from '../objects/store.ts'
import { numberIn, type ResourceRequest } from './api-request.ts'
import type { Gate } from './gate.ts'
import { selectorIn } from './list.ts'
import { type Form, inForm } from './representation.ts'

type EventType = 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK' | 'ERROR'

/** Minimum duration of a watch without the parameter `timeoutSeconds`. The maximum is twice as long. */
const SHORTEST_SECONDS = 1_800
const BOOKMARK_MS = 60_000
/** The server sends a last bookmark this long before it ends a watch. The next watch can start from this bookmark. */
const BEFORE_END_MS = 2_000
/** Maximum amount of unread data for each client. Above this limit, the server closes the connection. */
const MOST_UNREAD_BYTES = 32 * 1024 * 1024

export interface WatchParts {
  readonly store: Store
  readonly gate: Gate
  readonly request: ResourceRequest
  readonly form: Form
  readonly response: ServerResponse
}

/**
 * Streams changes until the watch times out or the client disconnects. Throws `ApiError` only before the response
 * starts.
 */
export function startWatch(parts: WatchParts): void {
  new Watch(parts).begin()
}

class Watch {
  readonly #parts: WatchParts
  readonly #matches: (object: ApiObject) => boolean
  readonly #hasBookmarks: boolean
  readonly #endsAfterMs: number
  /** The watch has processed every change up to this resource version. */
  #position = 0
  /** The last resource version that was sent to the client. */
  #sentVersion = 0
  #timers: NodeJS.Timeout[] = []
  #unsubscribe: (() => void)[] = []

  constructor(parts: WatchParts) {
    this.#parts = parts
    this.#matches = selectorIn(parts.request)
    const { query } = parts.request
    this.#hasBookmarks = query.get('allowWatchBookmarks') === 'true'
    const seconds = numberIn(query, 'timeoutSeconds') || SHORTEST_SECONDS * (1 + Math.random())
    this.#endsAfterMs = seconds * 1000
  }

  begin(): void {
    const { store, gate, request, response } = this.#parts
    const { query } = request
    const from = query.get('resourceVersion') || '0'
    if (!/^\d+$/.test(from)) {
      const why = `strconv.ParseUint: parsing "${from}": invalid syntax`
      throw new ApiError(500, null, `resourceVersion: Invalid value: "${from}": ${why}`)
    }
    response.writeHead(200, { 'content-type': 'application/json', 'cache-control': 'no-cache, private' })
    response.flushHeaders()
    const wantsInitial = query.get('sendInitialEvents') === 'true'
    if (from === '0' || wantsInitial) {
      this.#sendAll(wantsInitial)
    } else {
      this.#position = Number(from)
      this.#sentVersion = this.#position
    }
    response.on('close', () => this.#leave())
    this.#unsubscribe = [store.subscribe(() => this.#send()), gate.onOpen(() => this.#send())]
    this.#timers = [
      setTimeout(() => this.#end(), this.#endsAfterMs),
      ...(this.#hasBookmarks ? this.#bookmarkTimers() : []),
    ]
    this.#send()
  }

  #sendAll(endsWithBookmark: boolean): void {
    const { store, request } = this.#parts
    this.#position = store.version
    const objects = store.list(request.resource).filter(this.#matches)
    const byKey = objects.map((object) => ({ key: keyOfObject(object), object }))
    byKey.sort((a, b) => (a.key < b.key ? -1 : 1))
    for (const { object } of byKey) this.#sendEvent('ADDED', object)
    if (endsWithBookmark) this.#bookmark({ 'k8s.io/initial-events-end': 'true' })
  }

  #send(): void {
    const { store, gate, request } = this.#parts
    if (!gate.isOpen || this.#position >= store.version) return
    let changes: readonly Change[]
    try {
      changes = store.since(this.#position)
    } catch (error) {
      if (error instanceof ApiError) this.#write('ERROR', error.status)
      this.#end()
      return
    }
    this.#position = store.version
    for (const change of changes) if (change.resource === request.resource) this.#tellChange(change)
  }

  /**
   * Sends a change to the client. If the client uses a selector, an object that starts to match is sent as `ADDED`. An
   * object that no longer matches is sent as `DELETED`.
   */
  #tellChange({ before, object, deleted }: Change): void {
    const matched = before !== null && this.#matches(before)
    if (deleted) {
      if (matched) this.#sendEvent('DELETED', object)
      return
    }
    if (this.#matches(object)) this.#sendEvent(matched ? 'MODIFIED' : 'ADDED', object)
    else if (matched) {
      const { resourceVersion } = object.metadata
      this.#sendEvent('DELETED', { ...before, metadata: { ...before.metadata, resourceVersion } })
    }
  }

  #sendEvent(type: EventType, object: ApiObject): void {
    const { form, request } = this.#parts
    this.#write(type, inForm(form, request.resource, object))
  }

  #bookmarkTimers(): NodeJS.Timeout[] {
    const regularly = setInterval(() => this.#bookmark(), BOOKMARK_MS)
    const last = this.#endsAfterMs - BEFORE_END_MS
    return last > BEFORE_END_MS ? [regularly, setTimeout(() => this.#bookmark(), last)] : [regularly]
  }

  #bookmark(annotations?: Readonly<Record<string, string>>): void {
    const { request, form, gate } = this.#parts
    // Send nothing while the server hangs. Also omit a bookmark if the client already knows its resource version.
    if (!gate.isOpen || (annotations === undefined && this.#position <= this.#sentVersion)) return
    const { resource } = request
    const metadata = {
      ...{ resourceVersion: String(this.#position), creationTimestamp: null },
      ...(annotations === undefined ? {} : { annotations }),
    }
    const whole = { kind: resource.kind, apiVersion: apiVersionOf(resource), metadata }
    const meta = { kind: 'PartialObjectMetadata', apiVersion: 'meta.k8s.io/v1', metadata }
    this.#write('BOOKMARK', form === 'metadata' ? meta : whole)
  }

  #write(type: EventType, object: object): void {
    const { response } = this.#parts
    this.#sentVersion = this.#position
    response.write(`${JSON.stringify({ type, object })}\n`)
    if (response.writableLength > MOST_UNREAD_BYTES) response.destroy()
  }

  #end(): void {
    if (!this.#parts.gate.isOpen) {
      // While the simulated server hangs, it cannot end the watch. Try again later.
      this.#timers.push(setTimeout(() => this.#end(), BEFORE_END_MS))
      return
    }
    this.#leave()
    this.#parts.response.end()
  }

  #leave(): void {
    for (const timer of this.#timers) clearTimeout(timer)
    for (const unsubscribe of this.#unsubscribe) unsubscribe()
    this.#unsubscribe = []
  }
}
