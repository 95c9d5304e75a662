import type { NodeAccount } from '../core/account/account.ts'
import type { OpenChange } from '../core/change/view.ts'
import type { LostData } from '../core/findings/lost-data.ts'
import type { Remedy } from '../core/findings/remedy.ts'
import type { Applications } from '../core/model/applications.ts'
import type { Skip } from '../core/model/batch.ts'
import type { Acceptance } from '../core/model/change.ts'
import type { ChangeDescription } from '../core/model/description.ts'
import type { ChangedNode } from '../core/model/last-stop.ts'
import type { LostPods } from '../core/model/lost-pods.ts'
import type { DrainAccount } from '../core/model/node-drain.ts'
import type { OtherCause } from '../core/model/other-cause.ts'
import type { Capacity, ClusterState } from '../core/model/record.ts'
import type { Approval } from '../core/model/steering-state.ts'
import type { TestedNodes } from '../core/model/test-pod.ts'
import type { PoolReport } from './activities.ts'

/**
 * The result of a rollout, with at most 100 entries in each list. If the rollout fails, the `details` of its error
 * contain this result.
 */
export interface RolloutResult {
  readonly cluster: string
  /**
   * - `stored`: the spec has `rollout: false`, so noderoll only stored the settings.
   * - `done`: the rollout succeeded. Some nodes may have been skipped.
   * - `cancelled`: an operator cancelled the rollout with the cancel signal.
   */
  readonly outcome: 'done' | 'incomplete' | 'stored' | 'cancelled' | 'failed'
  readonly state: ClusterState | null
  readonly done: { readonly count: number; readonly names: readonly string[] }
  /** How long this rollout took. Missing if it has only stored settings. */
  readonly seconds?: number
  /** What the rollout has set out to do. Missing if it ended before its plan. */
  readonly change?: ChangeDescription
  /** The state of every node. Missing if the final cleanup could not tell. */
  readonly account?: NodeAccount
  /** Only for a job with `drainNodes`, instead of `account`. */
  readonly drain?: DrainAccount
  /** Only for a move that is done, and has no doubt: its old nodes can be deleted. */
  readonly allClear?: true
  /** The nodes in `done` whose machines noderoll has deleted. Missing if there are none. */
  readonly deleted?: RolloutResult['done']
  /** The new nodes that noderoll has verified, and that it has not deleted again. Missing if there are none. */
  readonly added?: RolloutResult['done']
  /** The nodes that noderoll rolled back after a failed soak. Missing if it began no undo. */
  readonly undone?: RolloutResult['done']
  readonly skipped: readonly Skip[]
  readonly failed: readonly FailedNode[]
  /** Nodes that stay cordoned until an operator has checked them. */
  readonly leftCordoned: readonly Skip[]
  /** For each pool: its stored settings, its machines, and how many of them are still out of date (CKS-06). */
  readonly pools: readonly PoolReport[]
  readonly warnings: readonly string[]
  /** Only for `done`: losses that did not stop the rollout. `warnings` has their reasons. Missing if there are none. */
  readonly lostPods?: readonly LostPods[]
  /** Only for `done`, if the plan has named a loss of data. */
  readonly lostData?: LostData
  /** Missing without `verify.testPod`, and if no node has passed its verification. */
  readonly testPod?: TestedNodes
  /** Missing with `workloads.recovery: ignore`, and if the rollout has ended before its first choice of nodes. */
  readonly applications?: Applications
  /** After a failure: what had changed on the nodes where something has failed. At most five. */
  readonly changedNodes?: readonly ChangedNode[]
  readonly capacity: Capacity | null
  readonly lastError: string | null
  /** Missing if no stage was approved. */
  readonly approvals?: readonly Approval[]
  /** The changes that a later rollout continues, for example after a failure or with `limit`. */
  readonly openChanges?: readonly OpenChange[]
  /** The failures of this change that a person has accepted. Missing if there are none. */
  readonly accepted?: readonly Acceptance[]
  /** The ways out of a failure: those of `applications`, then the safest first. A hand-over has them, too. */
  readonly remedies?: readonly Remedy[]
}

export interface FailedNode {
  readonly node: string
  readonly step: string
  readonly type: string
  readonly reason: string
  /** The state of the node after the failure, as a sentence for the operator. */
  readonly outcome: string
  /** What speaks against the change as the cause. Missing if nothing does. */
  readonly doubts?: readonly OtherCause[]
}
