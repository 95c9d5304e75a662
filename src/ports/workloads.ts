import type { LabelSelector, PodRecord } from '../core/pods.js'
import type { Workload, WorkloadId } from '../core/workloads/workload.js'
import type { Deadline } from './deadline.js'
import type { Kept } from './watching.js'

export interface PodSearch {
  /** Null means all namespaces. */
  readonly namespace: string | null
  readonly selector: LabelSelector | null
  /** The search ends after about this many pods. Pods come in the order of their namespaces and names. */
  readonly mostPods: number
}

/** Reads the workloads of one cluster. Every error is a `PortError`. */
export interface Workloads {
  /** Reads a workload of one of the `APPS_KINDS`. `gone`: it is deleted. `forbidden`: noderoll lacks the permission. */
  workload(id: WorkloadId, signal: Deadline): Promise<Workload | 'gone' | 'forbidden'>
  /** Calls `see` for each pod, and keeps only one page in memory. Returns false if the search ended at its limit. */
  searchPods(search: PodSearch, see: (pod: PodRecord) => void, signal: Deadline): Promise<boolean>
  /** Watches the pods of a namespace that match the selector. The first list does not come from a cache. */
  keepPods(namespace: string, selector: LabelSelector, onChange: () => void): Kept<PodRecord>
}
