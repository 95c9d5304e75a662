import type { VerifyJob } from '../../api/verify-activities.ts'
import type { RollingNode } from '../node/rolling-node.ts'
import type { FailedStep } from '../outcome.ts'

/** The state of a machine after the way back (K2). */
export type Compensated =
  /** The machine runs as before the change. The node returns to service if it passes `check`. */
  | { readonly kind: 'asBefore'; readonly check: VerifyJob }
  /** The machine keeps a change that has not reached its aim. The node returns to service if it passes `check`. */
  | { readonly kind: 'healthy'; readonly check: VerifyJob }
  | { readonly kind: 'broken'; readonly why: string }

/** The parts of `rollNode` that differ between the ways to change a node. Each part throws `StepFailed`. */
export interface Strategy {
  /** Runs before the preflight, and leaves the node as it is. */
  prepare?(node: RollingNode): Promise<void>
  /** The first step that noderoll cannot simply undo. */
  takeDown(node: RollingNode): Promise<void>
  bringUp?(node: RollingNode): Promise<void>
  /** Returns the nodes that prove the change, and what proves it. */
  toVerify(node: RollingNode): Promise<readonly VerifyJob[]>
  /** Runs after the verification. Until then, the way back must stay open. */
  confirm?(node: RollingNode): Promise<void>
  /** True if `compensate` also works after the node has returned to service. */
  readonly compensatesLater?: true
  compensate(node: RollingNode, failed: FailedStep): Promise<Compensated>
}
