import type { Membership } from '../../core/cluster/membership.ts'
import type { GoalFacts } from '../../core/goals/goal.ts'
import type { Inventory } from '../../core/hosts/inventory.ts'
import type { Change } from '../../core/model/change.ts'
import type { Machine } from '../../core/model/machine.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { ClusterRecord } from '../../core/model/record.ts'
import type { MachineGroup } from '../../ports/machines.ts'
import type { Versioned } from '../../ports/records.ts'

/** The state of the whole cluster: nodes, machines, pools and the data that noderoll stored. */
export interface ClusterFacts extends GoalFacts, Pick<Membership, 'unclaimed' | 'problems'> {
  readonly record: Versioned<ClusterRecord>
  /** The open changes of scale sets that this spec does not list, and `otherChanges`. */
  readonly hiddenChanges: readonly Change[]
  readonly identity: string
  readonly nodes: readonly NodeRecord[]
  /** The Nodes of deleted machines. No other field contains them. */
  readonly leaving: readonly NodeRecord[]
  readonly machines: readonly Machine[]
  readonly machineGroups: readonly MachineGroup[]
  readonly inventory?: Inventory | undefined
}

/**
 * `now` reads from the API server. `recent` reads from a cache that is at most a minute old: do not use it for quorum
 * checks. Before you change a node, read it again.
 */
export type ReadNodes = 'now' | 'recent'
