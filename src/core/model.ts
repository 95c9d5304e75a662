import type { MarkedNotice, Notice } from './notices/notice.js'

/** The role of a pool's machines. `etcd` is for machines that run etcd but no other part of the control plane. */
export type MachineType = 'control' | 'worker' | 'etcd'

/** noderoll rolls the machine types in this order (CKS-08). */
export const TYPE_ORDER: readonly MachineType[] = ['etcd', 'control', 'worker']

/** `unknown`: the state could not be read. Never treat it as one of the other states. */
export type PowerState = 'running' | 'stopped' | 'starting' | 'stopping' | 'unknown'

export interface AffinityGroup {
  readonly name: string
  /** True if the group reserves dedicated hardware. noderoll never compares or changes such a group (CKS-05). */
  readonly explicitDedication: boolean
}

/** How noderoll brings a node up to date. `core/strategies` and `workflows/strategies` contain the code. */
export type StrategyName = 'restart' | 'reimage' | 'replace' | 'services' | 'powerCycle' | 'reboot'

export interface Machine extends Size {
  /** The machine's id at the provider. It does not change when the machine is stopped, resized or started. */
  readonly id: string
  readonly name: string
  /** Equal to `spec.providerID` of the Node. If it is null, noderoll compares the names of the machine and the Node. */
  readonly providerId: string | null
  readonly power: PowerState
  /** The provider operation that is in progress on this machine, such as `deleting`. Null if there is none. */
  readonly operation: string | null
  readonly offering: string
  /** The id of the offering, if a spec can use it instead of the name. */
  readonly offeringId?: string
  /** Names of the cluster's machines that run only etcd. Missing if the provider knows of none. */
  readonly externalEtcd?: readonly string[]
  readonly rootDiskGiB: number | null
  /** Why the root disk can never change its size (CKS-04). Null if the disk can grow. */
  readonly rootDiskFixed: string | null
  readonly affinityGroups: readonly AffinityGroup[]
  readonly strategy?: StrategyName
  readonly imageVersion?: string
  /** Id of the machine's group, such as an Azure scale set. The provider creates machines from the group's model. */
  readonly group?: string
  /** How the machine differs from the model of its group, for example `image 1.30.1 → 1.31.0`. Can be empty. */
  readonly behind?: readonly string[]
  /** Hash of the bootstrap data in the model of the machine's group. */
  readonly bootstrap?: string
  /** Why the provider's last operation on this machine has failed, for example its creation. */
  readonly failure?: { readonly why: string; readonly isCapacity: boolean }
  /** True if an autoscaler at the provider must not delete the machine. */
  readonly isProtected?: boolean
  /** Why the provider cannot read the state of the machine. Set only if `power` is `unknown`. */
  readonly whyUnknown?: string
  /** The role of a host whose services noderoll updates. It decides the pool of the host. */
  readonly role?: MachineType
  /** How many hosts of this role noderoll updates at the same time, as in Ansible's `serial`. */
  readonly serial?: readonly (number | string)[]
  /** True if the pods can stay on the node during its change. noderoll then cordons the node, but does not drain it. */
  readonly keepsPods?: true
  /** Only for a host whose services noderoll updates. */
  readonly host?: HostFacts
  /** True if a stop erases a temporary disk of the machine. */
  readonly hasTempDisk?: true
  /** Set only during a reboot: the boot id that a reboot must end. Empty if the machine reports none. */
  readonly oldBoot?: string
}

export function hasOffering({ offering, offeringId }: Machine, nameOrId: string): boolean {
  return nameOrId === offering || nameOrId === offeringId
}

export interface HostFacts {
  /** The address or the DNS name to which noderoll connects. */
  readonly address: string
  /** Missing if noderoll could not read the host. */
  readonly bootId?: string
  /** True if noderoll has neither confirmed nor reverted the last update. */
  readonly isUnconfirmed: boolean
  /** The running version of each service, and its version in the release. Null means unknown. */
  readonly versions: readonly {
    readonly service: string
    readonly now: string | null
    readonly wanted: string | null
  }[]
  /** A mistake in the release or on the host that an administrator must correct. */
  readonly refusal?: string
}

/** CPU and memory of a machine or a node. Null means unknown. */
export interface Size {
  readonly cpu: number | null
  readonly memoryMiB: number | null
}

export type Readiness = 'ready' | 'notReady' | 'unknown'

/** A Kubernetes Node. `cpu` and `memoryMiB` are the capacity that the kubelet reports. */
export interface NodeRecord extends Size {
  readonly name: string
  readonly uid: string
  readonly resourceVersion: string
  readonly providerId: string | null
  /** Not always unique: machines that were cloned from one image can have the same UUID. */
  readonly systemUuid: string | null
  readonly labels: Readonly<Record<string, string>>
  /** Only the annotations that protect the node from autoscalers (`ADDED_ANNOTATIONS`). */
  readonly annotations: Readonly<Record<string, string>>
  /** Null if the boot id is not usable: empty, a placeholder such as `masked`, or the same on several nodes. */
  readonly bootId: string | null
  readonly kubeletVersion?: string
  /** The IP addresses and host names that the kubelet reports. */
  readonly addresses?: readonly string[]
  readonly ready: Readiness
  /** Time when `ready` became `unknown`, by the clock of the Kubernetes control plane. */
  readonly unknownSince?: string
  /** True if the kubelet reports that it cannot reach the container runtime. */
  readonly hasNoRuntime?: true
  readonly unschedulable: boolean
  /** Taints with the effect `NoSchedule` or `NoExecute`, each as `key:effect`. */
  readonly taints: readonly string[]
  readonly controlPlane: boolean
  /** True if the node has the etcd role label. Without a control-plane label, the node runs only etcd. */
  readonly etcdRole: boolean
  readonly ephemeralStorageKiB: number | null
  /** The part of the capacity that pods can request. */
  readonly allocatable?: Size
  readonly createdAtMs?: number
  /** Another tool that is taking this node down. Its name comes from taints or annotations. Null if there is none. */
  readonly busyWith: string | null
  /** True if an operator has set the annotation `noderoll.io/exclude`. */
  readonly isExcluded?: true
  readonly marks: Marks
  /** What the agent reports. Missing if the node has no agent, or if its report is not valid. */
  readonly notices?: readonly Notice[]
  readonly noticeMark?: NoticeMark
  /** Who has announced that the machine goes down soon. A rollout counts such a node as down. */
  readonly announcedBy?: string
}

/** `noderoll.io/notice`: the notices that keep a node cordoned, and the data to undo the cordon. */
export interface NoticeMark {
  readonly notices: readonly MarkedNotice[]
  /** False if another client or a rollout had cordoned the node. */
  readonly ownsCordon: boolean
  readonly taints: readonly string[]
  readonly added: Added
}

/** The annotations that noderoll wrote on a node (`noderoll.io/…`), parsed. */
export interface Marks {
  /** `noderoll.io/rollout-boot-id`: the boot id before the stop. Only a node that noderoll cordoned has it (CKS-15). */
  readonly bootId: string | null
  readonly attempt: AttemptMark | null
  readonly acting: ActingMark | null
  readonly failure: FailureMark | null
  readonly quarantine: QuarantineMark | null
  /** Keys of noderoll's annotations that cannot be parsed. noderoll does not change a node with such an annotation. */
  readonly unreadable: readonly string[]
}

/** `noderoll.io/attempt`: the rollout that changes the node, and the data to undo its changes. */
export interface AttemptMark {
  /** The rollout, in the same format as the holder of the Lease. */
  readonly rollout: string
  /** The workflow run whose activities may change the node. A workflow reset starts another run (CKS-24). */
  readonly run: string
  /** Identifies the batch. An outdated activity attempt finds a different token here and does not change the node. */
  readonly token: string
  readonly at: string
  /** The boot id before the rollout. Null if the machine was stopped and its Node reported no boot id. */
  readonly bootId: string | null
  readonly uid: string
  /** Former values of the labels and annotations that noderoll set. Null means that there was no former value. */
  readonly added: Added
  /** The state before noderoll stopped the machine. Older noderoll versions do not set this field. */
  readonly before?: NodeBefore | undefined
  /** True if the node had noderoll's annotations before this batch. An undo then leaves the node cordoned. */
  readonly foundMarked?: boolean | undefined
}

/** The state before noderoll stopped the machine, as the node and the provider reported it. */
export interface NodeBefore {
  readonly taints: readonly string[]
  readonly node: Size
  readonly machine: Size
}

export interface Added {
  readonly labels: Readonly<Record<string, string | null>>
  readonly annotations: Readonly<Record<string, string | null>>
}

/** `noderoll.io/acting`: noderoll writes this annotation right before its first change to the machine. */
export interface ActingMark {
  readonly act: string
  readonly at: string
  readonly rollout: string
  readonly token: string
}

/** `noderoll.io/quarantine`: the node stays cordoned until a rollout can drain it. */
export interface QuarantineMark {
  readonly reason: string
  readonly at: string
  readonly rollout: string
}

/** `noderoll.io/failure`: the step that failed on this node, and the state of the machine after the failure (K2). */
export interface FailureMark extends QuarantineMark {
  readonly step: string
  readonly machine: string
}

/** One update of a Node, sent as one merge patch. Null removes an annotation or label. */
export interface NodeChange {
  readonly unschedulable?: boolean
  readonly annotations?: Readonly<Record<string, string | null>>
  readonly labels?: Readonly<Record<string, string | null>>
}

/** The settings of a pool. If a setting is null, noderoll does not compare or change it (CKS-03). */
export interface PoolSettings {
  /** VM sizes in order of preference. A machine with any of these sizes is up to date (CKS-01). */
  readonly offerings: readonly string[] | null
  readonly rootDiskGiB: number | null
  readonly affinityGroups: readonly string[] | null
  /** The image version of the root disks. Only for machines in a group, such as an Azure scale set. */
  readonly imageVersion?: string | undefined
  /** If true, noderoll does not compare the machine with the model of its group, for example after a rollback. */
  readonly anyModel?: true
  /** A machine that still has this boot id is not up to date. Never stored with a pool. */
  readonly oldBoot?: string
}

export type Selector =
  | { readonly kind: 'controlPlaneRole' }
  | { readonly kind: 'rest' }
  | { readonly kind: 'labels'; readonly labels: Readonly<Record<string, string>> }
  | { readonly kind: 'machines'; readonly names: readonly string[] }

export type MaxUnavailable = { readonly count: number } | { readonly percent: number }

export interface PoolSpec {
  readonly name: string
  readonly type: MachineType
  /** Null if the request has no selector. noderoll then uses the stored selector, or the default for the pool type. */
  readonly select: Selector | null
  /** The settings in this request. A setting that the request does not contain is null. */
  readonly asked: PoolSettings
  readonly maxUnavailable: MaxUnavailable
  /** The limits from the request. The default of a missing limit depends on the strategy of the pool. */
  readonly limits?: PoolLimits
}

export interface PoolLimits {
  readonly maxSurge?: MaxUnavailable
  readonly maxUnavailable?: MaxUnavailable
  /** The other way to write `maxUnavailable`. */
  readonly minAvailable?: MaxUnavailable
}

export interface Member {
  readonly pool: string
  readonly type: MachineType
  readonly machine: Machine
  readonly node: NodeRecord | null
  /** Why the operator keeps this rollout away from the node. */
  readonly whySkipped?: string
  /** True if the rollout is for other nodes. It then only finishes what an earlier rollout began on this node. */
  readonly isUnselected?: true
  /** True if the node is not Ready or was never verified, and has settings that this rollout takes back. */
  readonly isBroken?: true
}

export function bootIdOf({ machine, node }: Pick<Member, 'machine' | 'node'>): string | null {
  return (machine.host === undefined ? node?.bootId : machine.host.bootId) ?? null
}

/** Returns the name to show to operators: the name of the Node, or of the machine if it has no Node. */
export function nameOf(member: Member): string {
  return member.node?.name ?? member.machine.name
}

/** Describes the power state of a machine, for example "machine w-1 is stopped". */
export function sayPower(what: string, { power, whyUnknown }: Pick<Machine, 'power' | 'whyUnknown'>): string {
  if (power !== 'unknown') return `${what} is ${power}`
  const why = whyUnknown === undefined ? '' : `: ${whyUnknown}`
  return `the provider does not report whether ${what} is running${why}`
}

/** True if the provider is deleting the machine. noderoll or another client may have requested the deletion. */
export function isBeingDeleted({ operation }: Machine): boolean {
  return operation === 'deleting'
}

export interface EtcdMember {
  /** The 64-bit id as text, because a JavaScript number would round it. */
  readonly id: string
  /** The name of the machine or node that runs this member. */
  readonly name: string
  readonly learner: boolean
  readonly health: 'healthy' | 'unhealthy' | 'unknown'
  /** False if the member has not received all recent raft entries. Such a member counts as down (CKS-13). */
  readonly caughtUp: boolean
  /** How many raft entries this member is behind the most advanced member. Null if it did not report its raft index. */
  readonly behind: number | null
  readonly leader: boolean
  /** Active etcd alarms, such as `NOSPACE` (etcd accepts no writes). Empty if noderoll cannot read the alarms. */
  readonly alarms: readonly string[]
}

/** The state of etcd. If it is `unknown`, noderoll stops no etcd member. */
export type EtcdView =
  | {
      readonly kind: 'members'
      readonly members: readonly EtcdMember[]
      /** Names of the members that should exist, from the spec or the static pods. etcd may report others. */
      readonly expected?: readonly string[]
    }
  | { readonly kind: 'unknown'; readonly why: string }

export type Health = { readonly kind: 'ok' } | { readonly kind: 'notOk' | 'unknown'; readonly why: string }

/** `where` is a field, node or machine. `what` is its problem, such as "is missing". `fix` is the solution. */
export interface Problem {
  readonly where: string
  readonly what: string
  readonly fix: string
}

export const NO_SETTINGS: PoolSettings = { offerings: null, rootDiskGiB: null, affinityGroups: null }
export const NO_MARKS: Marks = {
  bootId: null,
  attempt: null,
  acting: null,
  failure: null,
  quarantine: null,
  unreadable: [],
}

/** True if the node has any of noderoll's annotations, even one that cannot be parsed. */
export function isMarked(marks: Marks): boolean {
  const { unreadable, ...others } = marks
  return unreadable.length > 0 || Object.values(others).some((mark) => mark !== null)
}

/** Returns the boot id that noderoll recorded before it stopped the machine, or null. */
export function baselineBootId(marks: Marks): string | null {
  return marks.bootId ?? marks.attempt?.bootId ?? null
}
