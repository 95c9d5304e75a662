import { MIRROR, type PodRecord } from '../../../core/model/pods.js'
import type { WorkloadId } from '../../../core/model/workload-state.js'
import { isFinished, isServing, workloadOf } from '../../../core/workloads/workload.js'
import type { ClusterPods } from '../../../ports/workloads.js'
import { podRecord, readPod, type WirePod } from './pod-record.js'

export interface IndexedPod {
  readonly uid: string
  readonly id: WorkloadId | null
  readonly node: string
  readonly isServing: boolean
  readonly isSuspect: boolean
  /** As JSON, which needs a fraction of the memory of its objects. Empty for a finished pod of no workload. */
  readonly text: string
}

export function indexedPod(item: unknown): IndexedPod {
  const wire = readPod(item)
  const pod = podRecord(wire, Date.now())
  const id = workloadOf(pod)
  const metadata = { ...wire.metadata, annotations: { ...pod.annotations, ...(pod.mirror && { [MIRROR]: '' }) } }
  return {
    uid: pod.uid,
    id,
    node: isFinished(pod) ? '' : (pod.nodeName ?? ''),
    isServing: isServing(pod),
    isSuspect: !isServing(pod) || pod.crash !== undefined,
    text: id === null && isFinished(pod) ? '' : JSON.stringify({ ...wire, metadata }),
  }
}

/** The pods of all workloads of a cluster. */
export class PodIndex {
  readonly #pods = new Map<string, IndexedPod>()
  readonly #byWorkload = new Map<WorkloadId, Set<IndexedPod>>()
  /** It outlasts the pods, because only it shows a workload whose pods are gone. */
  readonly #mostReady = new Map<WorkloadId, number>()
  #sinceMs = Number.POSITIVE_INFINITY

  replaceAll(pods: readonly IndexedPod[]): void {
    this.#sinceMs = Math.min(this.#sinceMs, Date.now())
    this.#pods.clear()
    this.#byWorkload.clear()
    for (const pod of pods) this.#add(pod)
    for (const id of this.#byWorkload.keys()) this.#noteReady(id)
  }

  update(pod: IndexedPod): void {
    this.remove(pod.uid)
    this.#add(pod)
    if (pod.id !== null) this.#noteReady(pod.id)
  }

  remove(uid: string): void {
    const pod = this.#pods.get(uid)
    this.#pods.delete(uid)
    if (!pod?.id) return
    const siblings = this.#byWorkload.get(pod.id)
    siblings?.delete(pod)
    if (siblings?.size === 0) this.#byWorkload.delete(pod.id)
  }

  /** `nowMs` returns the time of the API server. */
  view(nowMs: () => number): ClusterPods {
    const isSuspect = (id: WorkloadId, most: number): boolean => {
      const pods = this.#of(id)
      return pods.length < most || pods.some((pod) => pod.isSuspect)
    }
    const recordOf = ({ text }: IndexedPod): PodRecord => podRecord(JSON.parse(text) as WirePod, nowMs())
    return {
      sinceMs: this.#sinceMs,
      workloads: () => [...this.#byWorkload.keys()],
      suspects: () => [...this.#mostReady].flatMap(([id, most]) => (isSuspect(id, most) ? id : [])),
      workloadsOn: (name) => [
        ...new Set([...this.#pods.values()].flatMap(({ node, id }) => (node === name && id) || [])),
      ],
      of: (id) => this.#of(id).map(recordOf),
      all: (mentioning = '') => [...this.#pods.values()].filter(({ text }) => text.includes(mentioning)).map(recordOf),
      mostReady: (id) => this.#mostReady.get(id) ?? 0,
      wants: (id, wanted) => {
        if (wanted === 0 && !this.#byWorkload.has(id)) this.#mostReady.delete(id)
        else if (wanted < (this.#mostReady.get(id) ?? 0)) this.#mostReady.set(id, wanted)
      },
    }
  }

  #of(id: WorkloadId): IndexedPod[] {
    return [...(this.#byWorkload.get(id) ?? [])]
  }

  #add(pod: IndexedPod): void {
    if (pod.text !== '') this.#pods.set(pod.uid, pod)
    if (pod.id === null) return
    this.#byWorkload.set(pod.id, (this.#byWorkload.get(pod.id) ?? new Set<IndexedPod>()).add(pod))
  }

  #noteReady(id: WorkloadId): void {
    const ready = this.#of(id).filter((pod) => pod.isServing).length
    this.#mostReady.set(id, Math.max(ready, this.#mostReady.get(id) ?? 0))
  }
}
