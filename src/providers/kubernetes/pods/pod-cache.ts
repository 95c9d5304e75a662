import { z } from 'zod'
import type { WorkloadId } from '../../../core/model/workload-state.ts'
import { OutageLog } from '../../../core/outages/outage-log.ts'
import { unlessAborted } from '../../../ports/deadline.ts'
import { withSlowReads } from '../../../ports/slow-reads.ts'
import type { Watching } from '../../../ports/watching.ts'
import type { ClusterPods } from '../../../ports/workloads.ts'
import type { KubernetesApi } from '../client/api.ts'
import { get, list } from '../client/objects.ts'
import { Watch, type WatchEvent } from '../client/watch.ts'
import { NO_TEST_PODS } from '../test-pod/manifest.ts'
import { indexedPod } from './indexed-pod.ts'
import { PodIndex } from './pod-index.ts'

const WATCHED = {
  what: 'the pods of the cluster',
  path: '/api/v1/pods',
  query: { labelSelector: NO_TEST_PODS },
  endsAfterSeconds: 10,
}
/** The API server ends each request of the watch in time. A longer silence means that the connection is broken. */
const SILENT_MS = (WATCHED.endsAfterSeconds + 5) * 1000
/** Time until an unused watch is stopped. It outlasts the change of one node. */
const IDLE_MS = 900_000
/** The header `Date` has whole seconds, and a large response takes time. A smaller difference is no wrong clock. */
const LEAST_SKEW_MS = 2_000

/** One request returns so many pods, in less than the second that the watch of a quiet cluster needs to catch up. */
const SHORT_LIST = 500
const VERSIONED = z.object({ metadata: z.object({ resourceVersion: z.string().nullish() }) })

/** Follows all pods with one watch, so that the cost of a check does not grow with the cluster. */
export class PodCache {
  readonly #api: KubernetesApi
  readonly #listeners = new Set<{ onChange(id: WorkloadId): void }>()
  readonly #outages = new OutageLog()
  #index = new PodIndex(this.#outages)
  #watch: Watch | null = null
  #listing: Promise<void> | null = null
  #open = new AbortController()
  #heardAtMs = Number.NEGATIVE_INFINITY
  #skewMs = 0
  #isShort = true
  #lists = 0
  #idle: NodeJS.Timeout | undefined

  constructor(api: KubernetesApi) {
    this.#api = api
  }

  get isLarge(): boolean {
    return !this.#isShort
  }

  /** How often it has listed the pods. `onChange` does not report what only a list shows. */
  get lists(): number {
    return this.#lists
  }

  async read(freshness: 'now' | 'recent', signal: AbortSignal): Promise<ClusterPods> {
    signal.throwIfAborted()
    clearTimeout(this.#idle)
    this.#idle = setTimeout(() => this.close(), IDLE_MS).unref()
    const isSilent = (): boolean => Date.now() - this.#heardAtMs > SILENT_MS
    if (isSilent() || (freshness === 'now' && !(await this.#catchesUp(signal))) || isSilent()) {
      // All waiting callers share one list, so no caller can cancel it.
      this.#listing ??= this.#listAndWatch(this.#open.signal).finally(() => {
        this.#listing = null
      })
      await unlessAborted(this.#listing, signal)
    }
    return this.#index.view(this.#nowMs)
  }

  async #catchesUp(signal: AbortSignal): Promise<boolean> {
    const watch = this.#watch
    if (watch === null || this.#isShort) return false
    const call = { doing: `read the version of ${WATCHED.what}`, path: WATCHED.path, query: { limit: '1' } }
    const { metadata } = await get(this.#api, call, VERSIONED, signal)
    return unlessAborted(watch.reach(Number(metadata.resourceVersion ?? Number.NaN)), signal)
  }

  /** Reads a pod of another request with what the watch has learned about the clock of its node. */
  readonly recordOf: PodIndex['recordOf'] = (wire, nowMs) => this.#index.recordOf(wire, nowMs)

  readonly #nowMs = (): number => Math.floor((Date.now() + this.#skewMs) / 1000) * 1000

  onChange(onChange: (id: WorkloadId) => void): Watching {
    const listener = { onChange }
    this.#listeners.add(listener)
    return { close: () => this.#listeners.delete(listener) }
  }

  /** The next `read` begins again. */
  close(): void {
    clearTimeout(this.#idle)
    this.#open.abort()
    this.#open = new AbortController()
    this.#loseWatch()
    this.#index = new PodIndex(this.#outages)
  }

  #loseWatch(heardAtMs = this.#heardAtMs): void {
    this.#outages.interrupt(Math.floor((heardAtMs + this.#skewMs) / 1000) * 1000)
    this.#stopWatching()
  }

  #stopWatching(): void {
    this.#watch?.close()
    this.#watch = null
    this.#heardAtMs = Number.NEGATIVE_INFINITY
  }

  async #listAndWatch(signal: AbortSignal): Promise<void> {
    const heardAtMs = this.#heardAtMs
    if (Date.now() - heardAtMs > SILENT_MS) this.#loseWatch()
    else this.#stopWatching()
    const call = { doing: `list ${WATCHED.what}`, path: WATCHED.path, query: WATCHED.query }
    const listing = withSlowReads(signal, (patient) => list(this.#api, call, (item) => this.#index.read(item), patient))
    listing.catch(() => this.#loseWatch(heardAtMs))
    const { items, resourceVersion, dateMs } = await listing
    signal.throwIfAborted()
    const skewMs = (dateMs ?? Date.now()) - Date.now()
    this.#skewMs = Math.abs(skewMs) < LEAST_SKEW_MS ? 0 : skewMs
    this.#index.replaceAll(items, this.#nowMs())
    this.#lists++
    this.#isShort = items.length <= SHORT_LIST
    this.#heardAtMs = Date.now()
    let begins = 0
    this.#watch = new Watch(this.#api, WATCHED, {
      // After lost events, the next reader lists the pods again.
      begin: async () => {
        if (begins++ > 0) this.#loseWatch()
        return resourceVersion ?? ''
      },
      tell: (event) => this.#tell(event),
      ended: () => {
        this.#heardAtMs = Date.now()
      },
    })
  }

  #tell({ type, object }: WatchEvent): void {
    this.#heardAtMs = Date.now()
    if (type === 'BOOKMARK') return
    const pod = indexedPod(object)
    if (type === 'DELETED') this.#index.remove(pod.record.uid, this.#nowMs())
    else this.#index.update(pod, { atMs: this.#nowMs(), isLive: type === 'MODIFIED' })
    if (pod.id !== null) for (const listener of this.#listeners) listener.onChange(pod.id)
  }
}
