// A workload is down if it had a serving pod, still wants one, and has none. Only its pods show that.

import { isDetached } from '../drain/detached.ts'
import { servedWorkload } from '../drain/left-down.ts'
import type { PodRecord } from '../model/pods.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { isPlaceholder, isServing, OPERATOR_SECONDS } from '../workloads/pod-health.ts'
import { isFinished, isOfOperator } from '../workloads/workload.ts'

/** The oldest outages beyond this number count as not watched. */
const MOST_SPANS = 20_000

export interface DownSpan {
  readonly id: WorkloadId
  readonly fromMs: number
  readonly toMs: number
  readonly isOpen: boolean
  /** True if the watch has begun during it, so that the workload may never have run. */
  readonly wasFound: boolean
  /** The node of its last serving pod, or of any pod if it was found. */
  readonly node?: string | undefined
  /** During this time, it looked like a scaling to 0. */
  readonly doubted?: { readonly fromMs: number; readonly toMs: number }
}

export interface SeenOutages {
  /** From this time on, the watch has had no gap. */
  readonly sinceMs: number
  readonly nowMs: number
  readonly spans: readonly DownSpan[]
}

interface State {
  serving: number
  /** Its pods that are not ending. */
  wanted: number
  present: number
  down?: Pick<DownSpan, 'fromMs' | 'wasFound' | 'node' | 'doubted'> | undefined
  /** True from an eviction until its controller has created a pod. */
  isOwed?: boolean
  /** Since when its controller may want no pod, as after scaling to 0, and since when it has none. */
  unwantedAtMs?: number | undefined
  emptyAtMs?: number | undefined
}

/** The outages that the watch of one worker has seen. */
export class OutageLog {
  readonly #states = new Map<WorkloadId, State>()
  readonly #ended: DownSpan[] = []
  /** By UID. A reattached pod has no owner until its ReplicaSet adopts it, and still serves its Deployment. */
  readonly #returning = new Map<string, WorkloadId | null>()
  #sinceMs: number | null = null

  /** Call it after each list of all pods. */
  resume(pods: readonly PodRecord[], atMs: number): void {
    for (const [id, { present, down }] of this.#states) if (present === 0 && !down) this.#states.delete(id)
    if (this.#sinceMs !== null) return
    this.#sinceMs = atMs
    for (const pod of pods) this.#count(pod, 1)
    for (const pod of pods) {
      const state = isFinished(pod)
        ? undefined
        : this.#states.get(this.#returning.get(pod.uid) ?? servedWorkload(pod) ?? '')
      if (state && state.serving === 0 && state.wanted > 0)
        state.down ??= { fromMs: atMs, wasFound: true, node: pod.nodeName ?? undefined }
    }
  }

  /** The watch has heard nothing since this time. */
  interrupt(atMs: number): void {
    for (const [id, state] of this.#states) this.#end(id, state, atMs)
    this.#states.clear()
    this.#sinceMs = null
  }

  note(before: PodRecord | undefined, after: PodRecord | undefined, atMs: number): void {
    if (this.#sinceMs === null) return
    const earlier = this.#count(before, -1)
    if (before && isDetached(before) && after?.controller === null) this.#returning.set(after.uid, earlier)
    else if (before && after?.controller !== null) this.#returning.delete(before.uid)
    for (const id of new Set([earlier, this.#count(after, 1)])) {
      const state = this.#states.get(id ?? '')
      if (id === null || state === undefined) continue
      const wasScaledAway =
        state.unwantedAtMs !== undefined && atMs - (state.emptyAtMs ?? atMs) > OPERATOR_SECONDS * 1000
      if (wasScaledAway) this.#end(id, state, atMs)
      // An operator may not want its evicted pod again.
      if (!isOfOperator(id) && isTaken(after) && !(before?.terminating && isTaken(before))) state.isOwed = true
      else if (before === undefined && after?.terminating === false) state.isOwed = false
      const isWanted = state.wanted > 0 || state.isOwed
      if (isWanted && state.down && state.unwantedAtMs !== undefined)
        state.down = { ...state.down, doubted: { fromMs: state.unwantedAtMs, toMs: atMs } }
      state.unwantedAtMs = isWanted ? undefined : (state.unwantedAtMs ?? atMs)
      state.emptyAtMs = state.present > 0 ? undefined : (state.emptyAtMs ?? atMs)
      if (state.serving > 0) this.#end(id, state, atMs)
      else if (before && isServing(before))
        state.down ??= { fromMs: atMs, wasFound: false, node: before.nodeName ?? undefined }
    }
  }

  read(nowMs: number): SeenOutages {
    const open = [...this.#states].flatMap(([id, state]) => spanOf(id, state, nowMs) ?? [])
    return { sinceMs: this.#sinceMs ?? nowMs, nowMs, spans: [...this.#ended, ...open] }
  }

  #count(pod: PodRecord | undefined, by: 1 | -1): WorkloadId | null {
    const id = pod === undefined || isPlaceholder(pod) ? null : (this.#returning.get(pod.uid) ?? servedWorkload(pod))
    if (pod === undefined || id === null || isFinished(pod)) return null
    const state = this.#states.get(id) ?? { serving: 0, wanted: 0, present: 0 }
    state.present += by
    if (!pod.terminating) state.wanted += by
    if (isServing(pod)) state.serving += by
    this.#states.set(id, state)
    return id
  }

  #end(id: WorkloadId, state: State, atMs: number): void {
    const span = spanOf(id, state, atMs)
    state.down = undefined
    if (span !== null) this.#ended.push({ ...span, isOpen: false })
    if (this.#ended.length > MOST_SPANS) this.#sinceMs = Math.max(this.#sinceMs ?? 0, this.#ended.shift()?.toMs ?? 0)
  }
}

function isTaken(pod: PodRecord | undefined): boolean {
  return pod?.isEvicted === true || pod?.stop !== undefined
}

function spanOf(id: WorkloadId, { down, unwantedAtMs }: State, nowMs: number): DownSpan | null {
  // After a scaling to 0, the last pod goes at the moment at which it is no longer wanted.
  const wasNeverMissed = unwantedAtMs !== undefined && unwantedAtMs <= (down?.fromMs ?? 0)
  return down && !wasNeverMissed
    ? { id, ...down, toMs: unwantedAtMs ?? nowMs, isOpen: unwantedAtMs === undefined }
    : null
}
