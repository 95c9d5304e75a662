import { defineQuery } from '@temporalio/workflow'
import type { Remedy } from '../core/findings/remedy.ts'
import type { BatchNode } from '../core/model/batch.ts'
import type { BeforeDrain } from '../core/model/before-drain.ts'
import type { RolloutSpec } from '../core/model/spec.ts'
import type { NodeTest } from '../core/model/test-pod.ts'
import type { WorkloadId } from '../core/model/workload-state.ts'
import type { FailureType } from './failures.ts'
import type { InCluster } from './jobs.ts'
import type { VerifiedNode, VerifyJob } from './verify-activities.ts'

export interface ReturningNode {
  readonly name: string
  readonly state: 'waiting' | 'inService' | 'failed' | 'cancelled'
  readonly waitsFor?: readonly string[] | undefined
  /** Missing until noderoll has read the node, and if it has no Node. */
  readonly isCordoned?: boolean | undefined
  readonly hasRebooted?: boolean
  /** Some of the workloads whose pods work on the node now. */
  readonly workloads?: readonly WorkloadId[]
  /** What noderoll could not check. */
  readonly warnings: readonly string[]
  readonly error?: { readonly type: FailureType; readonly message: string }
}

/** The result of the workflow `uncordonNodes`, and its progress. */
export interface UncordonResult {
  readonly cluster: string
  /** True if all nodes are in service. */
  readonly isDone: boolean
  readonly nodes: readonly ReturningNode[]
  readonly remedies: readonly Remedy[]
}

export const uncordonQuery = defineQuery<UncordonResult>('progress')

export interface UncordonSpec extends RolloutSpec {
  readonly rebootSeconds: number
}

type OfNode = InCluster & { readonly node: BatchNode & { readonly node: string } }

/** The steps of `uncordonNodes`. None needs the Lease. */
export interface UncordonActivities {
  checkUncordon(input: { readonly request: unknown }): Promise<UncordonSpec>
  /** `drained` are those that a maintenance may have replaced. `test` is what each must pass. */
  findReturning(input: {
    readonly spec: RolloutSpec
  }): Promise<{ readonly names: readonly string[]; readonly drained: readonly string[]; readonly test: NodeTest }>
  /** Waits for the Node, and for a reboot that may still come. */
  awaitReturn(
    input: OfNode & { readonly rebootSeconds: number; readonly verifySeconds: number; readonly wasDrained: boolean },
  ): Promise<{ readonly before: BeforeDrain; readonly hasRebooted: boolean; readonly runsLinux: boolean }>
  /** Uncordons a verified node, and watches its pods. Returns null if the node has gone down since its verification. */
  tryNode(
    input: VerifyJob & {
      readonly verified: VerifiedNode
      readonly before: BeforeDrain
      readonly drain: NonNullable<RolloutSpec['job']>['drain']
    },
  ): Promise<readonly WorkloadId[] | null>
  /** Removes the marks of a good node, or cordons a node on trial again. */
  endTrial(
    input: OfNode & { readonly end: 'passed' | 'failed' | 'broken off' },
  ): Promise<{ readonly isCordoned?: boolean }>
}
