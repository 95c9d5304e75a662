import type { NodesSoFar, SomeNodes } from '../model/nodes-so-far.ts'

/** Each node of a cluster is in one of four groups, so their counts add up to `total`. */
export interface NodeAccount {
  /** All Nodes, and the machines of pools that have no Node, such as those of an external etcd. */
  readonly total: number
  /** The change is complete on these nodes, through this rollout or an earlier attempt. */
  readonly changed: number
  /** These nodes did not need the change. */
  readonly current: number
  readonly outOfDate: number
  /** noderoll does not know whether these nodes need the change. */
  readonly notChecked: number
  /** Covers all nodes of the last two groups, with at most 5 entries for each group. */
  readonly reasons: readonly AccountReason[]
  /**
   * The nodes of the last two groups that no person has skipped, excluded or accepted, with the first 20 names. Only at
   * the end of a rollout.
   */
  readonly missed?: SomeNodes
  /** Those of `missed` that the job has selected. With any of them, it is incomplete. */
  readonly left?: SomeNodes
  /** Set while a change is unfinished, except in a plan. */
  readonly soFar?: NodesSoFar
}

/** A job is complete if each node is changed, current, or left out by a person. Without a count, that is unknown. */
export function isComplete(account: NodeAccount | undefined): boolean {
  return account?.missed?.count === 0
}

export interface AccountReason {
  readonly group: 'outOfDate' | 'notChecked'
  readonly why: string
  /** Set if these nodes only wait for their turn. */
  readonly onlyWaits?: true
  readonly count: number
  /** The first 20 names. */
  readonly names: readonly string[]
}

/** All nodes of one group with the same reason. */
export interface NamedNodes {
  readonly group: 'changed' | 'current' | AccountReason['group']
  readonly why?: string
  readonly names: readonly string[]
}
