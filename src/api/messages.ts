import { defineSearchAttributeKey } from '@temporalio/common'
import { defineQuery, defineSignal, defineUpdate } from '@temporalio/workflow'
import type { Admission } from '../core/admission/rule.ts'
import type { Progress, ProgressRequest } from '../core/model/progress.ts'
import type { PlanReport } from './activities.ts'
import type { WatchView } from './workloads.ts'

export interface CancelRequest {
  /** If true, the rollout restores nodes that it has not stopped yet. If false, it finishes all nodes in progress. */
  readonly now?: boolean
  /** Name of the person who cancels the rollout. `lastError` contains this name. */
  readonly by?: string
}

/** Ends the rollout when the nodes in progress are done (CKS-20). */
export const cancelSignal = defineSignal<[CancelRequest?]>('cancel')
/** Pauses the rollout when the nodes in progress are done. It keeps the Lease, so no other rollout can start. */
export const pauseSignal = defineSignal('pause')
export const resumeSignal = defineSignal('resume')
/** Activities send this signal to report why they wait. The query `progress` returns these reasons. */
export const waitingSignal = defineSignal<[{ subject: string; why: readonly string[] }]>('waiting')

/** Activities send this query before they repeat a request that takes a node out of service. */
export const admissionQuery = defineQuery<Admission>('admission')

/** The watch of the workloads sends this query while one of them is in trouble. */
export const watchQuery = defineQuery<WatchView>('watch')

export const progressQuery = defineQuery<Progress, [ProgressRequest?]>('progress')
/**
 * Returns the plan that noderoll made at the start of the rollout. Null if the plan is not ready, or if the rollout
 * only stores settings.
 */
export const planQuery = defineQuery<PlanReport | null>('plan')

export interface SetMaxUnavailable {
  /** Name of the worker pool. If missing, the new limit applies to every worker pool. */
  readonly pool?: string
  /** An integer of at least 1, or a percentage such as `25%`. */
  readonly maxUnavailable: number | string
}

/**
 * Changes how many worker nodes may be unavailable at the same time. `inForce` describes the new limit of each pool.
 */
export const setMaxUnavailableUpdate = defineUpdate<{ readonly inForce: string }, [SetMaxUnavailable]>(
  'setMaxUnavailable',
)

export const SEARCH_ATTRIBUTES = {
  cluster: defineSearchAttributeKey('NoderollCluster', 'KEYWORD'),
  phase: defineSearchAttributeKey('NoderollPhase', 'KEYWORD'),
} as const
