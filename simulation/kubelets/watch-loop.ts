import { setTimeout as sleep } from 'node:timers/promises'
import { hasStatus, type KubeApi, type KubeObject } from '../kube-api.ts'

export interface WatchHandlers<T> {
  /** Receives all objects at the start, and again whenever the watch may have missed events. */
  onList(items: readonly T[]): void
  onChange(kind: 'ADDED' | 'MODIFIED' | 'DELETED', object: T): void
}

/**
 * After this time without an event, the client treats a watch as dead. An API server sends a bookmark event about every
 * minute.
 */
const SILENCE_MS = 90_000
const SHORTEST_PAUSE_MS = 100
const LONGEST_PAUSE_MS = 2_000

/** Lists the objects, then watches them until `signal` aborts. Reconnects after every error. */
export async function watchLoop<T extends KubeObject>(
  api: KubeApi,
  path: string,
  query: Readonly<Record<string, string>>,
  handlers: WatchHandlers<T>,
  signal: AbortSignal,
): Promise<void> {
  let version: string | null = null
  let pause = SHORTEST_PAUSE_MS
  while (!signal.aborted) {
    try {
      if (version === null) {
        const list = await api.ok('GET', `${path}?${new URLSearchParams(query)}`)
        handlers.onList(list.items as T[])
        version = list.metadata.resourceVersion
      }
      const openedAt = performance.now()
      version = await watchOnce(api, path, query, version, handlers, signal)
      if (performance.now() - openedAt < LONGEST_PAUSE_MS) throw new Error('the watch ended at once')
      pause = SHORTEST_PAUSE_MS
    } catch (error) {
      if (signal.aborted) return
      // List the objects again: the resource version is too old, or the server has lost its data.
      if (hasStatus(error, 410, 400, 500)) version = null
      await sleep(pause, undefined, { signal }).catch(() => undefined)
      pause = Math.min(pause * 2, LONGEST_PAUSE_MS)
    }
  }
}

/** Runs one watch connection until it ends. Returns the version to continue from, or null to list the objects again. */
async function watchOnce<T extends KubeObject>(
  api: KubeApi,
  path: string,
  query: Readonly<Record<string, string>>,
  from: string,
  handlers: WatchHandlers<T>,
  signal: AbortSignal,
): Promise<string | null> {
  const ended = new AbortController()
  const end = () => ended.abort()
  const silence = setTimeout(end, SILENCE_MS)
  signal.addEventListener('abort', end)
  if (signal.aborted) end()
  let version = from
  try {
    const parameters = new URLSearchParams({ ...query, allowWatchBookmarks: 'true', resourceVersion: from })
    for await (const { type, object } of api.watch<T>(`${path}?${parameters}`, ended.signal)) {
      silence.refresh()
      if (type === 'ERROR') return null
      version = object.metadata.resourceVersion
      if (type !== 'BOOKMARK') handlers.onChange(type, object)
    }
    return version
  } catch (error) {
    // If the watch fails after some events, return the resource version of the last event. The next watch starts from
    // this version.
    if (version === from) throw error
    return version
  } finally {
    clearTimeout(silence)
    signal.removeEventListener('abort', end)
  }
}
