import type { GroupModel } from '../core/groups/group-model.ts'
import type { Inventory } from '../core/hosts/inventory.ts'
import type { KeptReads } from '../core/hosts/kept-reads.ts'
import type { Machine, MachineType, RebootSignal, Size } from '../core/model/machine.ts'
import type { Need } from '../core/model/member.ts'
import type { HostState } from '../core/offer/host-offer.ts'
import type { Autoscaler } from '../core/strategies/replace/autoscalers.ts'
import type { Deadline } from './deadline.ts'
import { PortError } from './errors.ts'
import type { Services } from './services.ts'
import type { Shell } from './shell.ts'
import type { Tasks } from './tasks.ts'

/** Id of an operation that the provider has accepted. Null if the operation was complete when the call returned. */
export type Operation = string | null

export type OperationState =
  /** `why` says what the operation waits for. `fix` says what to do if it never ends. */
  | { readonly kind: 'running'; readonly why?: string; readonly fix?: string }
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

export interface MachineChange extends Pick<Need, 'strategy' | 'behind'> {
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

/** A group of machines that the provider creates from one model, such as an Azure scale set. */
export interface MachineGroup {
  readonly id: string
  /** How many machines the provider keeps in the group. */
  readonly capacity: number
  /** Every write to the group changes this version. */
  readonly version: string
  /** The operation in progress on the group, or null. While there is one, `capacity` may be out of date. */
  readonly operation: string | null
  readonly model: GroupModel
  /** The providerIDs of the machines that the group creates begin with this text, in lower case. */
  readonly providerIdPrefix?: string
}

export interface Listing {
  readonly machines: Machine[]
  /** Also the groups without machines. */
  readonly groups: MachineGroup[]
  /** Only for hosts. */
  readonly inventory?: Inventory
}

/**
 * How old a list may be if the provider limits its lists. The provider still reads the machines that are changing.
 * - `now`: the list begins after the call.
 * - `seconds`: at most 20 seconds, for checks that follow each other closely.
 * - `recent`: at most two minutes. Never for the last check before a node loses its pods.
 */
export type Freshness = 'now' | 'seconds' | 'recent'

/** For hosts, this replaces `Freshness`. Without it, or if it returns null, the provider reads all hosts. */
export type KeptReadsOf = (inventory: Inventory) => Promise<KeptReads | null>

/** How many hosts one step asks at the same time. */
export const HOSTS_AT_ONCE = 50

/** The machines of one cluster at one provider, and the capabilities that it has. Every error is a `PortError`. */
export interface Machines extends Partial<Capabilities> {
  /** The default is `now`. */
  list(signal: Deadline, freshness?: Freshness, keptReadsOf?: KeptReadsOf): Promise<Listing>
  /** Returns a sentence while `list` must wait for the rate limit of this worker, and null otherwise. */
  whyListWaits?(): string | null
  /** Reads one machine from the provider, without a cache. Returns null if the machine does not exist. */
  get(id: string, signal: Deadline): Promise<Machine | null>
  /** Returns the reasons why this change is not possible (CKS-04, CKS-05), one sentence each. */
  refusals(change: MachineChange, signal: Deadline): Promise<string[]>
  /** Returns the CPUs and the memory that this machine would have with an offering. Null if they are unknown. */
  sizeOf?(machine: Machine, offering: string, signal: Deadline): Promise<Size | null>
  /** Checks all planned changes against shared limits, such as quotas. */
  together?(changes: readonly MachineChange[], signal: Deadline): Promise<Together>
  /** Returns the operation in progress on the whole cluster, such as its deletion (CKS-02), or null. */
  clusterOperation(signal: Deadline, freshness?: Freshness): Promise<string | null>
  /** Returns the client URLs of the external etcd members that the provider has created, by machine name. */
  etcdAddresses?(signal: Deadline): Promise<readonly { readonly name: string; readonly url: string }[]>
  /** Returns the shells of the hosts that can run etcd or an API server. */
  controlShells?(signal: Deadline): Promise<readonly Shell[]>
  operation(operation: string, signal: Deadline): Promise<OperationState>
  /**
   * Returns the seconds until the provider's rate limit allows a change. Repeated calls do not extend the wait.
   * Wait before you check the machine, so that the check is still valid when the change is sent.
   */
  turn?(id: string): number
  /** Ends the session at the platform, and never fails. Later requests still work. */
  close?(): Promise<void>
}

/** What a provider can do to its machines. A method may return before its change is complete: check with `get`. */
export interface Capabilities {
  readonly power: Power
  readonly resize: Resize
  readonly groups: Groups
  readonly renew: Renew
  readonly services: Services
  readonly os: OperatingSystem
  readonly tasks: Tasks
}

export interface Power {
  stop(id: string, signal: Deadline): Promise<Operation>
  /** Stops a machine that will start again unchanged. Missing if `stop` already keeps the hardware where it can. */
  powerOff?(id: string, signal: Deadline): Promise<Operation>
  start(id: string, signal: Deadline): Promise<Operation>
}

/** Changes the settings of a stopped machine (CKS-17). */
export interface Resize {
  setOffering(id: string, offering: string, signal: Deadline): Promise<Operation>
  /** A disk can grow but not shrink. */
  growRootDisk(id: string, sizeGiB: number, signal: Deadline): Promise<Operation>
  /** Replaces the affinity groups of the machine, but keeps its groups of dedicated hosts (CKS-05). */
  setAffinityGroups(id: string, names: readonly string[], signal: Deadline): Promise<Operation>
}

/**
 * Changes the model and the size of groups. `setModel` and `setCapacity` throw a `PortError` of kind `conflict` if the
 * group has changed since `group` was read.
 */
export interface Groups {
  /** The pause between two calls of `list` during a long wait, in milliseconds. */
  readonly pollPauseMs: number
  /** Throws a `PortError` of kind `notFound` if the group does not exist. */
  group(id: string, signal: Deadline): Promise<MachineGroup>
  /** Existing machines do not change. */
  setModel(group: MachineGroup, change: Partial<GroupModel>, signal: Deadline): Promise<Operation>
  /** Sets the number of machines. */
  setCapacity(group: MachineGroup, capacity: number, signal: Deadline): Promise<Operation>
  /** Deletes this machine. The provider does not create a new one, but an autoscaler may. */
  remove(id: string, signal: Deadline): Promise<Operation>
  /** If `isProtected` is true, an autoscaler at the provider can no longer delete this machine. */
  setProtection(id: string, isProtected: boolean, signal: Deadline): Promise<Operation>
  /** Reads the active autoscalers of the groups. */
  autoscalers?(signal: Deadline): Promise<Autoscalers>
}

/** `unknown`: the provider has refused the read. `why` is a warning for the plan. */
export type Autoscalers =
  | { readonly kind: 'read'; readonly autoscalers: readonly Autoscaler[] }
  | { readonly kind: 'unknown'; readonly why: string }

/** Updates a stopped machine to the current model of its group, without replacing it. */
export interface Renew {
  /** Gives the machine the size and the other settings of the model. The machine may keep its old root disk. */
  applyModel(id: string, signal: Deadline): Promise<Operation>
  /** Creates the root disk of a machine again, from the image of the model. The provider may then start the machine. */
  reimage(id: string, signal: Deadline): Promise<Operation>
}

/** Reaches the operating system of a host. */
export interface OperatingSystem {
  /** Begins a reboot, but only if the host still has this boot id. So a repeated call never reboots a host twice. */
  reboot(id: string, bootId: string, signal: Deadline): Promise<void>
  rebootSignal(id: string, signal: Deadline): Promise<RebootSignal>
  /** Reads the mounts and these services. Without names, it reads the services that run. */
  hostState(id: string, services: readonly string[], signal: Deadline): Promise<HostState>
}

/** Each text completes the sentence "the provider cannot …". */
const ABILITIES: Readonly<Record<keyof Capabilities, string>> = {
  power: 'stop and start machines',
  resize: 'change the settings of machines',
  groups: 'replace machines',
  renew: 'reimage machines',
  services: 'update services',
  os: 'reboot hosts',
  tasks: 'run tasks',
}

/** Throws a `PortError` of kind `refused` if the provider has not declared this capability. */
export function capabilityOf<Name extends keyof Capabilities>(
  machines: Partial<Capabilities>,
  name: Name,
): Capabilities[Name] {
  const capability: Capabilities[Name] | undefined = machines[name]
  if (capability !== undefined) return capability
  throw new PortError('refused', `the provider cannot ${ABILITIES[name]}; choose another machines.provider`)
}
