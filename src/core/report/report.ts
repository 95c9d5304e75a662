import type { NamedNodes, NodeAccount } from '../account/account.ts'
import type { Remedy } from '../findings/remedy.ts'
import type { Applications } from '../model/applications.ts'
import type { BatchNode } from '../model/batch.ts'
import type { Acceptance } from '../model/change.ts'
import type { ChangeDescription } from '../model/description.ts'
import type { Hold } from '../model/hold.ts'
import type { ChangedNode } from '../model/last-stop.ts'
import type { DrainAccount } from '../model/node-drain.ts'
import type { Effect, NamedEffect } from '../tasks/effect.ts'

/** Both are ISO times. If the period has not ended, `end` is the time of the report. */
export interface Period {
  readonly start: string
  readonly end: string
}

export interface ReportedStep extends Period {
  readonly step: string
  readonly outcome: 'done' | 'failed' | 'cancelled' | 'running'
  readonly attempts: number
  /** Why the step failed, or else the last thing that it waited for. */
  readonly note: string | null
}

/** One activity in the history of a rollout. */
export interface RecordedStep extends Omit<ReportedStep, 'step'> {
  readonly activity: string
  readonly nodes: readonly BatchNode[]
  /** True if the node is a new one that replaces an old one. */
  readonly isSpare: boolean
  /** True if the rollout has begun to undo its own change. */
  readonly isUndo: boolean
  readonly answer: unknown
}

export type NodeOutcome =
  | 'done'
  | 'drained'
  | 'replaced'
  | 'added'
  | 'restored'
  | 'not changed'
  | 'quarantined'
  | 'failed'
  | 'in progress'
  | 'unfinished'

export interface ReportedNode extends Period, Effect {
  readonly name: string
  readonly pool: string
  readonly outcome: NodeOutcome
  /** Why noderoll chose the node, for example `offering small → large`. An undo adds a second entry. */
  readonly changes: readonly string[]
  readonly steps: readonly ReportedStep[]
}

export interface ReportedHold extends Period, Pick<Hold, 'kind' | 'reason'> {}

/** A request of an operator. noderoll does not verify `by`. */
export interface ReportedCommand {
  readonly at: string
  readonly command: string
  readonly by: string | null
}

/** Everything that a rollout has done, in all its runs. */
export interface RolloutReport extends Period {
  readonly cluster: string
  readonly workflowId: string
  readonly runIds: readonly string[]
  /** Missing if the rollout has no plan. */
  readonly change?: ChangeDescription
  /** The state of every node at the end. Missing if the result lacks it. */
  readonly account?: NodeAccount
  /** Only for a job with `drainNodes`, instead of `account`. */
  readonly drain?: DrainAccount
  /** False if Temporal has already deleted the first runs. */
  readonly isComplete: boolean
  readonly outcome: 'running' | 'done' | 'incomplete' | 'stored' | 'cancelled' | 'failed' | 'terminated'
  readonly error: string | null
  /** The parts of `error`: each cause with the state of its node, and the ways out. Missing if there is no result. */
  readonly failed?: readonly { readonly node: string; readonly reason: string; readonly outcome: string }[]
  readonly remedies?: readonly Remedy[]
  readonly applications?: Applications
  readonly changedNodes?: readonly ChangedNode[]
  /** The data that the plan expected the rollout to erase. Missing if it named none. */
  readonly plannedDataLoss?: readonly string[]
  readonly warnings: readonly string[]
  /** The failures of this change that a person has accepted. Missing if there are none, or if there is no result. */
  readonly accepted?: readonly Acceptance[]
  readonly nodes: readonly ReportedNode[]
  /** The hosts on which earlier attempts have finished the same task. Missing if there are none. */
  readonly earlier?: readonly NamedEffect[]
  /** The nodes that this rollout has not changed, except those in `earlier`. Missing if they are unknown. */
  readonly otherNodes?: readonly NamedNodes[]
  /** The steps that belong to no node, such as the checks at the start. */
  readonly steps: readonly ReportedStep[]
  readonly holds: readonly ReportedHold[]
  readonly commands: readonly ReportedCommand[]
  /** The nodes that noderoll rolled back after a failed soak. Missing if it began no undo. */
  readonly undone?: { readonly count: number; readonly names: readonly string[] }
}

export function secondsOf({ start, end }: Period): number {
  return (Date.parse(end) - Date.parse(start)) / 1000
}
