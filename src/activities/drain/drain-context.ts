import type { RolloutActivities } from '../../api/activities.ts'
import type { Step } from '../run/define-step.ts'
import type { CordonedNode } from './cordoned-node.ts'
import type { DrainClock } from './drain-clock.ts'
import type { DrainOwner } from './drain-owner.ts'

export type DrainJob = Parameters<RolloutActivities['drainNode']>[0]

/** The drain of a notice has no batch. */
export type DrainInput = Pick<DrainJob, 'policy' | 'limitSeconds'> & Partial<DrainJob>

/** What all parts of one drain share. */
export interface DrainContext {
  readonly step: Step
  readonly input: DrainInput
  readonly owner: DrainOwner
  readonly node: CordonedNode
  readonly clock: DrainClock
  /** Ends the wait, so that the drain reads and decides again. */
  wake(): void
}
