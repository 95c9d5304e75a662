import type { BatchJob } from '../core/model/batch.ts'
import type { RolloutSpec, Target } from '../core/model/spec.ts'

/** Identifies a rollout. `workflowId` and `firstRunId` stay the same after a continue-as-new or a workflow reset. */
export interface RolloutId {
  readonly workflowId: string
  readonly firstRunId: string
}

export interface InCluster {
  readonly target: Target
  readonly rollout: RolloutId
}

export interface WithSpec {
  readonly spec: RolloutSpec
  readonly rollout: RolloutId
}

/** The input of every activity that works on a single node. */
export type NodeJob = InCluster & BatchJob
