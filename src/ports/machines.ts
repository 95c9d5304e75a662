import type { Machine, MachineType, Size } from '../core/model.js'
import type { Deadline } from './deadline.js'
import { PortError } from './errors.js'

/** Id of an operation that the provider has accepted. Null if the operation was complete when the call returned. */
export type Operation = string | null

export type OperationState =
  | { readonly kind: 'running' }
  | { readonly kind: 'done' }
  /**
   * - `capacity`: the provider lacks machines of this size.
   * - `forgotten`: the result is unknown, so read the machine.
   * - `notYet`: the provider could not make the change now. Read the machine after a pause, and repeat the request.
   */
  | { readonly kind: 'capacity' | 'failed' | 'forgotten' | 'notYet'; readonly why: string }

/** The planned settings of a machine. If a setting is null, noderoll does not change it. */
export interface MachineWants {
  readonly offering: string | null
  readonly rootDiskGiB: number | null
  readonly affinityGroups: readonly string[] | null
  /** Only for the machines of a group. */
  readonly imageVersion?: string | undefined
}

export interface MachineChange {
  readonly machine: Machine
  readonly type: MachineType
  readonly wants: MachineWants
}

/** Problems that appear only when all planned changes are checked together. */
export interface Together {
  /** Reasons why a machine cannot be changed, by machine id. Example: all changes together would exceed a quota. */
  readonly refusals: Readonly<Record<string, readonly string[]>>
  /** The plan shows these warnings. They do not block the rollout. */
  readonly warnings: readonly string[]
}

/** The machines of one cluster at one provider. Every error is a `PortError`. */
export interface Machines {
  list(signal: Deadline): Promise<Machine[]>
  /** Reads one machine from the provider, without a cache. Returns null if the machine does not exist. */
  get(id: string, signal: Deadline): Promise<Machine | null>
  /** Returns the reasons why this machine cannot get these settings (CKS-04, CKS-05), one sentence each. */
  refusals(machine: Machine, wants: MachineWants, signal: Deadline): Promise<string[]>
  /** Returns the CPUs and the memory that this machine would have with an offering. Null if they are unknown. */
  sizeOf?(machine: Machine, offering: string, signal: Deadline): Promise<Size | null>
  /** Checks all planned changes against shared limits, such as quotas. */
  together?(changes: readonly MachineChange[], signal: Deadline): Promise<Together>
  /**
   * Prepares all machines before the first restart, for example by copying new files to them. Reports the remaining
   * work with `tell`.
   */
  prepare?(signal: Deadline, tell: (why: readonly string[]) => Promise<void>): Promise<void>
  /** Returns the operation in progress on the whole cluster, such as its deletion (CKS-02), or null. */
  clusterOperation(signal: Deadline): Promise<string | null>
  /** Returns the client URLs of the external etcd members that the provider has created, by machine name. */
  etcdAddresses?(signal: Deadline): Promise<readonly { readonly name: string; readonly url: string }[]>
  operation(operation: string, signal: Deadline): Promise<OperationState>
  /**
   * Returns the seconds until the provider's rate limit allows a change. Repeated calls do not extend the wait.
   * Wait before you check the machine, so that the check is still valid when the change is sent.
   */
  turn?(id: string): number
}

/** Machines that noderoll can stop and start. A method may return before its change is complete: check with `get`. */
export interface RestartableMachines extends Machines {
  stop(id: string, signal: Deadline): Promise<Operation>
  start(id: string, signal: Deadline): Promise<Operation>
}

/** Machines whose settings noderoll can change while they are stopped. */
export interface ResizableMachines extends RestartableMachines {
  /** Changes the machine size. The machine must be stopped (CKS-17). */
  setOffering(id: string, offering: string, signal: Deadline): Promise<Operation>
  /** The machine must be stopped. Its disk can grow but not shrink. */
  growRootDisk(id: string, sizeGiB: number, signal: Deadline): Promise<Operation>
  /** Replaces the affinity groups of a stopped machine, but keeps its groups of dedicated hosts (CKS-05). */
  setAffinityGroups(id: string, names: readonly string[], signal: Deadline): Promise<Operation>
}

export function restartable(machines: Machines): RestartableMachines {
  return capable<RestartableMachines>(machines, 'stop', 'stop and start machines')
}

export function resizable(machines: Machines): ResizableMachines {
  return capable<ResizableMachines>(machines, 'setOffering', 'change the settings of machines')
}

/**
 * Returns `machines` as type `T` if the provider has `method`. Otherwise, throws a `PortError` of kind `refused`.
 * `what` completes the sentence "the provider cannot …".
 */
export function capable<T extends Machines>(machines: Machines, method: keyof T, what: string): T {
  if (method in machines) return machines as T
  throw new PortError('refused', `the provider cannot ${what}; choose another machines.provider`)
}
