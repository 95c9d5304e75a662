import type { InFleet, NodeJob } from '../../../api/activities.js'
import type { Failed } from '../../../api/failures.js'
import type { BatchNode } from '../../../core/batch.js'
import type { Step } from '../../../core/progress.js'
import type { RolloutSpec } from '../../../core/spec.js'
import type { Ending } from '../../outcome.js'
import type { BatchContext } from '../batch-context.js'

/** The result of `act`. `begun` shows whether noderoll began to change the machine before the failure. */
export type Acted =
  /** With `isSettled`, noderoll ignores `verify.settle`: `act` has already checked that the machine stays healthy. */
  | { readonly kind: 'done'; readonly isSettled?: boolean }
  /** The machine no longer exists, so there is nothing to verify. Its replacement is Ready. */
  | { readonly kind: 'replaced' }
  /** The change did not begin, because another node failed or the rollout was cancelled. */
  | { readonly kind: 'turnedAway' }
  | {
      readonly kind: 'failed'
      readonly begun: 'no' | 'yes' | 'unknown'
      readonly step: Step
      readonly failed: Failed
    }

/** The state of a failed node after noderoll tried to restore it (K2). */
export type Settled =
  /** The machine runs with its old settings. noderoll must still verify the node before it returns to service. */
  { readonly kind: 'asBefore' } | { readonly kind: 'broken'; readonly why: string }

/** What a strategy can read and call while it changes a node. */
export interface ActContext {
  readonly spec: RolloutSpec
  /** True if `startMachine` also changes the machine. False only for a rollout that an older noderoll version started. */
  startChanges(): boolean
  /** The data that the steps of the strategy `replace` need. */
  fleet(): InFleet
  /** Shows the node's current step in `progress`. */
  enter(job: NodeJob, step: Step): void
  /** Seconds until it is too late to stop a machine in this batch (CKS-19). Zero or less means that it is too late. */
  secondsToBegin(): number
  /** False after another node has failed, or after an immediate cancellation. No new change may begin then. */
  mayBegin(): boolean
  /** Drains the node again if new pods have started on it (B03). Stops when `mayBegin` returns false. */
  drainAgain(job: NodeJob): Promise<void>
}

export interface Strategy {
  /**
   * Prepares a node before noderoll checks and cordons it. Returns null if noderoll can continue with this node, and
   * otherwise the result of the node. Without `prepare`, noderoll checks and cordons all nodes of a batch together.
   */
  prepare?(node: BatchNode, context: BatchContext): Promise<Ending | null>
  /** Changes a drained node. Cannot be cancelled, because noderoll must finish each change that has begun. */
  act(job: NodeJob, context: ActContext): Promise<Acted>
  /** Brings a node to the safest possible state after its change has failed (K2). */
  settle(job: NodeJob, context: ActContext): Promise<Settled>
}
