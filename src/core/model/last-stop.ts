import type { Remedy } from '../findings/remedy.ts'
import type { Applications } from './applications.ts'
import type { Change } from './change.ts'
import type { OtherCause } from './other-cause.ts'

/** The failure of a step. One that concerns the whole rollout has the cluster as its node. */
export interface NodeFailure {
  readonly node: string
  readonly reason: string
  /** The state in which noderoll has left the node. */
  readonly outcome?: string | undefined
  readonly type?: string | undefined
  readonly doubts?: readonly OtherCause[] | undefined
}

/** What a change has done to a node on which something has failed. */
export interface ChangedNode {
  readonly name: string
  /** The kernel or the settings first, then packages. `from` is null for a new package, and `to` for a removed one. */
  readonly changes: readonly { readonly what: string; readonly from: string | null; readonly to: string | null }[]
  readonly morePackages?: number | undefined
}

/** The account of the last failed rollout, or of a cancelled one that has left harm. The ConfigMap keeps it as long as that rollout's `lastError`. */
export interface LastStop {
  readonly at: string
  /** Set if noderoll has read the failed workloads again. `down` and `runsAgain` are then from this time. */
  readonly checkedAt?: string | undefined
  readonly failed: readonly NodeFailure[]
  /** The open changes on which the rollout has worked, and its aim in words. Missing if that is unknown. */
  readonly changes?: readonly Pick<Change, 'pool' | 'kind'>[] | undefined
  readonly aim?: string | undefined
  readonly applications?: Applications | undefined
  readonly changedNodes?: readonly ChangedNode[] | undefined
  /** The ways out that the failed steps have named. */
  readonly remedies?: readonly Remedy[] | undefined
}

export interface StoredStop extends LastStop {
  /** The key of its `lastError`. Without a match, the account is outdated. */
  readonly errorKey: string
}
