import type { JobRun } from '../core/drain/job-runs.ts'
import type { WorkloadRules } from '../core/forecast/hidden-rules.ts'
import type { PodTemplate } from '../core/model/pod-template.ts'
import type { LabelSelector, PodRecord } from '../core/model/pods.ts'
import type { Replicas, WorkloadId } from '../core/model/workload-state.ts'
import type { SeenOutages } from '../core/outages/outage-log.ts'
import type { PodLookup } from '../core/workloads/pod-lookup.ts'
import type { Tally } from '../core/workloads/scope.ts'
import type { Workload } from '../core/workloads/workload.ts'
import type { Deadline } from './deadline.ts'
import type { Watching } from './watching.ts'

export interface PodSearch {
  /** Null means all namespaces. */
  readonly namespace: string | null
  readonly selector: LabelSelector | null
  /** The search ends after about this many pods. Pods come in the order of their namespaces and names. */
  readonly mostPods: number
}

/** The pods of all workloads. No method sends a request. */
export interface ClusterPods extends PodLookup {
  /** The pods that noderoll has taken from the ReplicaSets of this Deployment. */
  detachedOf(id: WorkloadId): PodRecord[]
  /** Can include workloads whose last pod is gone. */
  tallies(): Tally[]
  workloadsOn(node: string): WorkloadId[]
  /** Also includes the running pods of no workload. */
  all(): PodRecord[]
  /** The runs of the jobs whose pods exist, or have gone since that time. */
  runsSince(sinceMs: number): JobRun[]
  /** The times in which workloads had no serving pod, as far as this worker has watched. */
  outages(): SeenOutages
}

/** A workload with the numbers of its status. */
export interface ListedWorkload extends Replicas, WorkloadRules, Pick<Workload, 'getsNoSuccessors' | 'hasOwner'> {}

/** Reads the workloads of one cluster. Every error is a `PortError`. */
export interface Workloads {
  /** Null if noderoll may not list CronJobs, Jobs, Deployments or StatefulSets. */
  podTemplates(signal: Deadline): Promise<PodTemplate[] | null>
  /**
   * Reads a workload of one of the `APPS_KINDS`. `gone`: it is deleted. `forbidden`: noderoll lacks the permission.
   * In a large cluster, a `recent` answer can be old, but no pod of that workload has changed since.
   */
  workload(id: WorkloadId, signal: Deadline, freshness?: 'now' | 'recent'): Promise<Workload | 'gone' | 'forbidden'>
  /** Calls `see` once for each pod, and keeps only one page in memory. Returns false if the search ended at its limit. */
  searchPods(search: PodSearch, see: (pod: PodRecord) => void, signal: Deadline): Promise<boolean>
  /** `recent` comes from a watch. It is current, unless its connection has broken silently in the last 15 s. */
  allPods(freshness: 'now' | 'recent', signal: Deadline): Promise<ClusterPods>
  /** Calls `onChange` when `allPods` has other pods for a workload. */
  watchAllPods(onChange: (id: WorkloadId) => void): Watching
  /** Lists the Deployments, StatefulSets and DaemonSets. In a large cluster, a `recent` list can be 15 s old. */
  allWorkloads(signal: Deadline, freshness?: 'now' | 'recent'): Promise<ListedWorkload[] | 'forbidden'>
}
