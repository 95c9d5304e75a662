import type { Batch, RunningNode } from '../core/model/batch.ts'
import type { RolloutSpec } from '../core/model/spec.ts'
import type { Disturbance, WorkloadNews } from '../core/workloads/ledger.ts'

export interface TurnJob {
  readonly spec: RolloutSpec
  /** The nodes that wait for their turn to drain, in order. */
  readonly waiting: Batch
  /** The nodes in progress that have their turn, or need none. */
  readonly ahead: readonly RunningNode[]
  readonly disturbance: Disturbance | undefined
  readonly limitSeconds: number
}

export interface Turn {
  /** Ids of the machines whose nodes may be cordoned now. */
  readonly granted: readonly string[]
  /** What each other node waits for, by its name. */
  readonly why: Readonly<Record<string, readonly string[]>>
  readonly workloads?: WorkloadNews
}

export interface TurnActivities {
  /** Waits until the budgets and workloads allow the drain of a waiting node, at most `limitSeconds`. Changes nothing. */
  awaitTurn(input: TurnJob): Promise<Turn>
}
