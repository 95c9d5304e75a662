import type { Remedy } from '../findings/remedy.ts'
import type { WorkloadId } from './workload-state.ts'

/** What the applications have gone through in one rollout. Each list has at most 100 entries. */
export interface Applications extends Aftermath {
  /** Missing if the drains have destroyed nothing. */
  readonly lost?: Losses | undefined
  readonly outages: Outages
}

/** What a rollout leaves of its applications. An empty list is missing. */
export interface Aftermath {
  readonly failedPods?: readonly FailedPod[]
  /** The workloads that have lost their last Ready pod during the change, also in an earlier attempt. */
  readonly down?: readonly WorkloadId[]
  /** Whether all other workloads have a Ready pod, or some have had none since before the change. Missing if unknown. */
  readonly others?: 'up' | 'downBefore' | undefined
  /** The others that have no Ready pod. They had none before the change, or have never run. */
  readonly downBefore?: readonly WorkloadId[] | undefined
  /** The nodes that have failed their checks, but still have Ready pods. Those pods get requests, and may not work. */
  readonly doubtedNodes?: readonly string[] | undefined
  /** The workloads that were down in earlier attempts at the change. A rollout that is done also has this list. */
  readonly earlierOutages?: readonly WorkloadId[] | undefined
  /** The nodes with the taint `noderoll.io/avoid`. */
  readonly avoidedNodes?: readonly string[]
  /** After a stop for workloads: the Ready pods that stay on the changed nodes, or on the new nodes of a drain. */
  readonly podsOnSuspectNodes?: readonly string[]
  /** The steps that bring back the pods which are still broken. */
  readonly remedies?: readonly Remedy[]
}

export type StateNow = Pick<Aftermath, 'down' | 'downBefore' | 'others'>

export interface Outages {
  /** How many workloads were down, and how many of these outages were not planned. */
  readonly count: number
  readonly unplanned: number
  /** Set if noderoll has not watched all the time. The counts and times may then be too low. */
  readonly isPartial?: true
  /** Those that are still down come first, then the longest. */
  readonly workloads: readonly WorkloadOutage[]
}

export interface WorkloadOutage {
  readonly workload: WorkloadId
  /** The sum of its times without a Ready pod. */
  readonly seconds: number
  /** Null if the plan had too many outages to name each. */
  readonly isPlanned: boolean | null
  readonly isStillDown: boolean
  /** Set if it is a part of the failure. It then counts as unplanned, even if the plan had named a short outage. */
  readonly isAccident?: true
}

/** How a pod has failed on a changed node. It has nothing from its log, which may hold secrets. */
export interface PodFailure {
  readonly workload: WorkloadId
  readonly pod: string
  readonly node: string
  /** Kubernetes' word for it, such as `OOMKilled` or `ContainersNotReady`. */
  readonly reason: string
  readonly exitCode?: number | undefined
  /** The container that has crashed. */
  readonly container?: string | undefined
}

export interface FailedPod extends PodFailure {
  /** The nodes of its workload's new pods. Missing if noderoll has not evicted it. */
  readonly movedTo?: readonly string[]
  /** Set if it has never been Ready, but shows no fault. noderoll has left it, because it may only be slow. */
  readonly isStarting?: true
  /** True if its workload has all its pods again. */
  readonly runsAgain: boolean
  /** Only in a later check: its workload is deleted or scaled to 0, or the pod is Ready but has crashed lately. */
  readonly since?: 'removed' | 'betweenCrashes'
}

/** The open change keeps this, because the move of a pod removes the evidence. */
export interface NotedPod extends PodFailure {
  readonly uid: string
  /** The failure after which noderoll has begun to evict it. */
  readonly movedAfter?: string | undefined
  /** How long it ran before it failed. */
  readonly ranSeconds: number
  /** When noderoll noted it. */
  readonly atMs?: number | undefined
  /** Set once its workload has proven itself on another changed node. */
  readonly ranElsewhere?: boolean | undefined
  /** Set if the move has not cured its workload, which then moves no more. */
  readonly uncured?: 'returned' | 'failedElsewhere' | undefined
}

export function blamesChange({ uncured }: NotedPod): boolean {
  return uncured !== 'failedElsewhere'
}

/** What the drains have destroyed, by the names in `acceptDataLoss.workloads`. */
export interface Losses {
  readonly data: readonly string[]
  /** The pods and Jobs that nothing runs again. */
  readonly pods: readonly string[]
}
