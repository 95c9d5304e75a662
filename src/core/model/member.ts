import type { Difference } from './difference.ts'
import type { Machine, MachineType, StrategyName } from './machine.ts'
import { isOpenToPods, type NodeRecord } from './node.ts'
import type { PoolSettings } from './pool.ts'

/** `added`: the machine was created with a change, but has not passed a verification. */
export type Reach = 'touched' | 'added'

/** A machine in its pool, with its Node. */
export interface PooledMachine {
  readonly pool: string
  /** The type of the pool. `withHostRules` can make it stricter, and then sets `poolType`. */
  readonly type: MachineType
  readonly poolType?: MachineType
  readonly machine: Machine
  readonly node: NodeRecord | null
  /** True if the pods of its pool can also run in the other pools with this field. */
  readonly hasAlikePools?: true
  /** Why the operator keeps this rollout away from the node. */
  readonly whySkipped?: string
  /** True if it is skipped because a pod could not return to it, under the cordon of another client. */
  readonly keepsTiedPod?: true
  /** True if the rollout skips the node because a person has accepted its failure. */
  readonly isAccepted?: true
  /** When the machine has had its turn in an earlier round of this job, which did not finish. */
  readonly lastTurnMs?: number | undefined
  /** True if the rollout is for other nodes. It then only finishes what an earlier rollout began on this node. */
  readonly isUnselected?: true
  /** True if it is unselected only until the rollout has settled its change. */
  readonly isDeferred?: true
  /** True if the node is not Ready or was never verified, and has settings that this rollout takes back. */
  readonly isBroken?: true
  /** True if the host keeps its kernel, while others of its pool get a new one. It proves nothing about that kernel. */
  readonly keepsKernel?: true
  /** True if the operator accepts that the API is down while the only control-plane node restarts. */
  readonly mayStopApi?: true
  /** Missing if no open change has reached the machine. */
  readonly reach?: Reach | undefined
}

/** What the goal of a rollout wants from one machine. */
export interface Need {
  readonly strategy: StrategyName
  /** What the machine must have after its change. */
  readonly wants: PoolSettings
  /** What is due apart from the settings of the pool: the model of a group, a release, or a reboot. */
  readonly behind: readonly Difference[]
  /** All that is due: the differences from the settings of the pool, then `behind`. Empty if the machine is up to date. */
  readonly differences: readonly Difference[]
  /** False if the pods can stay on the node. noderoll then cordons the node, but does not drain it. */
  readonly drains: boolean
}

export interface Member extends PooledMachine {
  readonly need: Need
  /** True if the change can stop an etcd member on this machine, whatever its role is. */
  readonly stopsEtcd?: true
}

/** All nodes of a cluster. noderoll never rolls `outsiders`, which are in no pool, but they count for the quorum. */
export interface ClusterNodes<M extends PooledMachine = Member> {
  readonly members: readonly M[]
  readonly outsiders: readonly NodeRecord[]
}

export function isOutOfDate({ need }: Member): boolean {
  return need.differences.length > 0
}

/** Returns the place of a machine in the order of a rollout. For a host, this is its group in the inventory. */
export function roleOf({ machine, type, poolType }: PooledMachine): MachineType {
  return machine.host?.role ?? poolType ?? type
}

export function bootIdOf({ machine, node }: Pick<PooledMachine, 'machine' | 'node'>): string | null {
  return (machine.host === undefined ? node?.bootId : machine.host.bootId) ?? null
}

/** Returns the name to show to operators: the name of the Node, or of the machine if it has no Node. */
export function nameOf(member: PooledMachine): string {
  return member.node?.name ?? member.machine.name
}

export function isNamedIn(names: readonly string[] | undefined, member: PooledMachine): boolean {
  return names !== undefined && (names.includes(nameOf(member)) || names.includes(member.machine.name))
}

/** A worker node keeps the rules for its applications, even if it also has those of an etcd member. */
export function takesApplications({ type, poolType }: PooledMachine): boolean {
  return type === 'worker' || (type === 'etcd' && poolType === 'worker')
}

/** True also for a control node that has no taint, as in most small clusters. */
export function runsApplications(member: PooledMachine): boolean {
  const { node } = member
  return takesApplications(member) || (node !== null && (node.controlPlane || node.etcdRole) && isOpenToPods(node))
}
