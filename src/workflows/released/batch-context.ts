import type { RolloutId, Verified } from '../../api/activities.js'
import type { Position } from '../../core/batch.js'
import type { RolloutSpec } from '../../core/spec.js'
import type { Control } from '../control.js'

/** The next batch that the step `verifyNode` has chosen, and the state of the rollout when this step started. */
interface EarlyChoice {
  /** True while the rollout waits for a single node, and chooses no other nodes until this node is done. */
  waitsForOne: boolean
  next: NonNullable<Verified['next']> | null
  position: Position | null
  batchNumber: number
}

export interface BatchContext {
  readonly spec: RolloutSpec
  readonly rollout: RolloutId
  readonly control: Control
  /** True if batches run in parallel. False only for a rollout that an older noderoll version started. */
  readonly overlaps: boolean
  readonly early: EarlyChoice
  /** Names of the failed nodes, in order of failure. After the first failure, noderoll stops no other machine. */
  readonly failing: string[]
  /** How often this run has changed each machine, by machine id. */
  readonly changes: Map<string, number>
}

/** The context of a batch. `deadlineMs` is the time at which its `batchTimeout` ends. */
export interface NodeContext extends BatchContext {
  readonly deadlineMs: number
}

/** True after a failure or an immediate cancellation. noderoll then restores the nodes that it has not stopped yet. */
export function mustStop({ control, failing }: BatchContext): boolean {
  return control.cancel.kind === 'now' || failing.length > 0
}

/** True if noderoll must not begin to roll more nodes: after a failure, a pause or a cancellation. */
export function isStopping({ control, failing }: BatchContext): boolean {
  return isAskedToStop(control) || failing.length > 0
}

export function isAskedToStop({ paused, cancel }: Control): boolean {
  return paused || cancel.kind !== 'no'
}

export function secondsLeft(deadlineMs: number): number {
  return (deadlineMs - Date.now()) / 1000
}
