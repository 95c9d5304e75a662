import { sayNames } from '../text/lists.ts'
import { type Machine, type MachineType, type StrategyName, stopsWholeHost } from './machine.ts'
import type { AttemptMark } from './marks.ts'
import type { Member } from './member.ts'
import type { VerifiedOffer } from './offer.ts'
import type { MaxUnavailable, PoolSettings } from './pool.ts'

/**
 * What a batch does with a node.
 * - `roll`: drain, stop, change, start, verify.
 * - `start`: the machine is already stopped. Change its settings if they differ, then start and verify it.
 * - `return`: an earlier rollout cordoned the node, but it needs no restart now. Verify and uncordon it (CKS-22).
 */
export type How = 'roll' | 'start' | 'return'

/** One node of a batch, with only the fields that the workflow needs, because Temporal limits the payload size. */
export interface BatchNode extends Pick<Machine, 'providerId'>, Pick<Member, 'pool' | 'type'> {
  /** Name of the Node object. Null if there is none: for an external etcd machine, or if the Node was deleted. */
  readonly node: string | null
  readonly machineId: string
  readonly machineName: string
  /** Set only if `node` is null. It finds the Node when that joins without a providerID. */
  readonly guest?: NonNullable<Machine['guest']>
  readonly how: How
  /** True if the machine runs an etcd member, which must be a healthy voter again after the restart (CKS-18). */
  readonly etcdMember: boolean
  readonly why: string
  readonly was: MachineSettings
  readonly wants: PoolSettings
  /** Missing means `restart`, for a machine that is in no group. */
  readonly strategy?: StrategyName
  /** Set for a role of a host that noderoll changes apart from its other roles. */
  readonly role?: MachineType
  /** Id of the machine's group. */
  readonly group?: string
  /** True if an earlier rollout has only cordoned the node, so that it returns without the change. */
  readonly isUnchanged?: true
  /** True if noderoll drains the node only to give the canary pods. */
  readonly isDonor?: true
  /** True if noderoll cordons the node, but does not drain it. */
  readonly keepsPods?: true
  /** True if the stop erases a temporary disk of the machine. */
  readonly losesTempDisk?: true
  /** True if noderoll adds a machine before it drains this node. Missing if the strategy never adds machines. */
  readonly surge?: boolean
  /** True if the node waits for its turn before its cordon, because its drain can conflict with others. */
  readonly takesTurn?: true
  /** The zone of the node, if it has one. It stays known after noderoll has deleted the machine. */
  readonly zone?: string | undefined
  /** Names of the other etcd or control-plane hosts that noderoll changes at the same time. */
  readonly besides?: readonly string[]
  /** True if the node must go first, but gets less than the others. It counts for no stage and no slow start. */
  readonly isNoCanary?: true
  /** Set if a failed change has verified this node before. Its next turn must not excuse what it has lost since. */
  readonly owes?: VerifiedOffer
}

/** The state of a node before noderoll wrote to it. */
export interface Baseline extends Partial<Pick<AttemptMark, 'added' | 'before'>> {
  readonly bootId: string | null
  readonly uid: string | null
  readonly ephemeralStorageKiB: number | null
  /** True if another client had cordoned the node. It then stays cordoned after the rollout (CKS-15). */
  readonly cordonedByOthers: boolean
  /** True if the node already had annotations from an earlier rollout. */
  readonly foundMarked: boolean
  /** True if the node must report a new boot id before it returns to service. False if its machine did not restart. */
  readonly expectNewBoot: boolean
  /** The machine's UUID. Null if another node has the same UUID. */
  readonly systemUuid?: string | null
  /** When noderoll has cordoned the node, in this attempt or in an earlier one. */
  readonly outSince?: string
  /** Missing if the node has booted since an earlier attempt. */
  readonly kernel?: string
}

/** The empty baseline, for nodes that noderoll has not cordoned yet, and for machines without a Node. */
export const NO_BASELINE: Baseline = {
  bootId: null,
  uid: null,
  ephemeralStorageKiB: null,
  cordonedByOthers: false,
  foundMarked: false,
  expectNewBoot: true,
}

/** One node of a batch. The `token` identifies the batch in noderoll's annotations on the node. */
export interface BatchJob {
  readonly token: string
  readonly node: BatchNode
  readonly baseline: Baseline
}

/** Settings before the change. If the change fails, noderoll restores the VM size and the affinity groups (K2). */
export interface MachineSettings extends Pick<Machine, 'offering' | 'rootDiskGiB'> {
  readonly affinityGroups: readonly string[]
}

export interface Batch extends Pick<Member, 'pool' | 'type'> {
  /** True if the nodes were already stopped or had noderoll's annotations. Such batches start first (CKS-11). */
  readonly recovery: boolean
  /** True if the batch retries nodes in quarantine. noderoll does this once, at the end of the rollout. */
  readonly again?: true
  /** True if the next batch of the pool may start before this batch ends. */
  readonly overlaps?: true
  /** True if these nodes already passed the preflight checks when noderoll chose them. */
  readonly checked?: true
  readonly nodes: readonly BatchNode[]
}

export function takesDown({ how }: Pick<BatchNode, 'how'>): boolean {
  return how === 'roll'
}

/** True if noderoll must evict the pods of this node before it changes the machine. */
export function isDrained(node: Pick<BatchNode, 'how' | 'node' | 'keepsPods'>): boolean {
  return takesDown(node) && node.node !== null && node.keepsPods !== true
}

/** A node that the rollout does not change, with the reason (CKS-14, CKS-25). */
export interface Skip {
  readonly name: string
  readonly pool: string
  readonly why: string
}

/** The state that the workflow keeps from batch to batch. noderoll reads everything else from the cluster. */
export interface Position {
  /** By pool. Only the choice of nodes gets this field. */
  readonly slowStarts?: Readonly<Record<string, { readonly slots: number }>>
  readonly maxUnavailable: Readonly<Record<string, MaxUnavailable>>
  /** Reduced `maxSurge` by pool. noderoll reduces it if the provider has no capacity for more machines. */
  readonly maxSurge?: Readonly<Record<string, number>>
  /** Ids of the machines in quarantine that this rollout has already retried. It retries each machine only once. */
  readonly retried?: readonly string[]
  /** Ids of machines that this rollout has recovered from an earlier rollout. It recovers each machine only once. */
  readonly recovered?: readonly string[]
}

/** A node of an earlier batch of this rollout that is not back in service yet. */
export interface RunningNode extends Pick<BatchNode, 'machineId' | 'node' | 'surge' | 'zone'> {
  /** True while noderoll evicts the pods of this node. Disruption budgets may then block the drains of other nodes. */
  readonly isDraining: boolean
  /** True until the node has its turn to drain. */
  readonly isQueued?: true
  readonly pool: string
}

export const START_POSITION: Position = { maxUnavailable: {} }

export interface PoolCounts extends Pick<Member, 'pool' | 'type'> {
  readonly machines: number
  readonly outOfDate: number
  /** How many of the out-of-date machines the rollout does not select. Missing if there are none. */
  readonly unselected?: number
  readonly unavailable: number
  /** False if the rollout is limited to other pools (CKS-29). */
  readonly rolled?: false
}

/** The state of the pools: counts, skipped nodes, and notes such as a reduced `maxUnavailable`. */
export interface FleetView {
  readonly counts: readonly PoolCounts[]
  /** The pools of control or etcd nodes that also run applications. Missing if there is none. */
  readonly serversWithPods?: readonly string[]
  readonly skipped: readonly Skip[]
  /** Total number of skipped nodes. `skipped` contains at most 100 of them. */
  readonly skippedCount?: number
  readonly notes: readonly string[]
  /** Why further nodes do not begin beside the chosen ones. */
  readonly waits?: readonly string[]
  /** Nodes that are in quarantine now. */
  readonly quarantined: readonly Skip[]
}

export function leftToRoll(pools: readonly PoolCounts[]): number {
  return pools.reduce(
    (sum, { outOfDate, rolled, unselected = 0 }) => sum + (rolled === false ? 0 : outOfDate - unselected),
    0,
  )
}

/** Returns why it is too late to stop a machine. `reserveSeconds` is already subtracted from `secondsToBegin`. */
export function sayTooLate(secondsToBegin: number, reserveSeconds: number): string {
  const left = Math.max(0, Math.floor(secondsToBegin + reserveSeconds))
  return `only ${left} s remained before batchTimeout, but changeReserve requires ${reserveSeconds} s`
}

export function batchNodeName(node: Pick<BatchNode, 'node' | 'machineName'>): string {
  return node.node ?? node.machineName
}

/** Returns the name of the etcd member and the API server. On a host, this can differ from the name of the Node. */
export function serverName(node: Pick<BatchNode, 'node' | 'machineName' | 'strategy'>): string {
  return stopsWholeHost(node) || node.strategy === 'services' ? node.machineName : batchNodeName(node)
}

/** Returns the VM sizes to try. If the current size is allowed, it comes first (CKS-01). `[null]` keeps the size. */
export function offeringsToTry({ was, wants }: Pick<BatchNode, 'was' | 'wants'>): (string | null)[] {
  const { offerings } = wants
  if (offerings === null || offerings.length === 0) return [null]
  if (!offerings.includes(was.offering)) return [...offerings]
  return [was.offering, ...offerings.filter((offering) => offering !== was.offering)]
}

export function sayBatch(batch: Batch): string {
  return sayNames(batch.nodes.map(batchNodeName))
}

export function poolsWithPods({ counts, serversWithPods }: FleetView): string[] {
  return counts.flatMap(({ pool, type }) => (type === 'worker' || serversWithPods?.includes(pool) ? pool : []))
}
