import type { AffinityGroup, MachineType, PowerState } from '../../src/core/model/machine.ts'

/** The complete state of a simulated cloud. Tests can read and change it directly. */
export interface CloudState {
  readonly offerings: SimulatedOffering[]
  /** All affinity groups in the simulated cloud. Machines can join only these groups. */
  readonly affinityGroups: AffinityGroup[]
  readonly clusters: Record<string, SimulatedCloudCluster>
  /** The keys are machine ids. */
  readonly machines: Record<string, SimulatedMachine>
  /** The keys are operation ids. */
  readonly operations: Record<string, CloudOperation>
  readonly delays: SimulatedDelays
}

export interface SimulatedOffering {
  readonly name: string
  readonly cpu: number
  readonly memoryMiB: number
}

/** How long each step takes in the simulated cloud, in milliseconds. */
export interface SimulatedDelays {
  stopMs: number
  /** Duration of a change of the offering, the root disk or the affinity groups. */
  changeMs: number
  startMs: number
  /** Time from the start of a machine until its kubelet, etcd member and API server respond. */
  bootMs: number
}

export interface SimulatedCloudCluster {
  readonly name: string
  /**
   * Description of an operation on the whole cluster, for example its deletion. Null if no such operation is in
   * progress.
   */
  operation: string | null
  /** Member id of the etcd leader. `etcdTerm` increases whenever the leader changes. */
  etcdLeader: string | null
  etcdTerm: number
  etcdIndex: number
}

export type SimulatedPower = Exclude<PowerState, 'unknown'>

export interface SimulatedMachine {
  readonly id: string
  /** Host name of the machine. */
  readonly name: string
  readonly displayName: string
  readonly cluster: string
  readonly type: MachineType
  readonly providerId: string
  /** IP address of the node. No server listens on this address. */
  readonly ip: string
  /** A cloud controller adds it to the Node. */
  readonly externalIp?: string
  offering: string
  rootDiskGiB: number
  rootDiskFixed: string | null
  affinityGroups: AffinityGroup[]
  /** Names of the affinity groups that the simulated cloud applied at the last start of the machine. */
  placement: string[]
  power: SimulatedPower
  /** Id of the operation in progress, or null. */
  operation: string | null
  /** Time of the last start, in milliseconds since 1970. Null while the machine is off. */
  upSince: number | null
  /** False on machines without a Node object. By default, these are the external etcd machines. */
  readonly runsKubelet: boolean
  /** True if a cloud controller deletes the Node after the machine was deleted. Otherwise, the Node remains. */
  readonly nodeEndsWithMachine?: boolean
  /** Missing if the provider does not know the UUID that the kubelet reports. */
  readonly systemUuid?: string
  readonly nodeLabels: Record<string, string>
  readonly nodeTaints: SimulatedTaint[]
  /** Null if the machine does not run etcd. */
  readonly etcd: SimulatedEtcdMember | null
  /** Null if the machine does not run an API server. */
  readonly apiServer: SimulatedApiServer | null
}

export interface SimulatedTaint {
  readonly key: string
  readonly value?: string
  readonly effect: 'NoSchedule' | 'PreferNoSchedule' | 'NoExecute'
}

/** State of an etcd member while its machine runs. Tests can change it, for example to make the member unhealthy. */
export interface SimulatedEtcdMember {
  /** 64-bit member id as text. */
  readonly id: string
  learner: boolean
  /** False if the member is missing from etcd's member list. */
  listed: boolean
  healthy: boolean
  reason: string
  /** Number of raft log entries that the leader has and this member does not have yet. */
  lag: number
  /** Additional time after `bootMs` until the etcd member responds, in milliseconds. */
  joinMs: number
}

export interface SimulatedApiServer {
  ready: boolean
  reason: string
}

export type Act =
  | { readonly kind: 'stop' }
  | { readonly kind: 'start' }
  | { readonly kind: 'setOffering'; readonly offering: string }
  | { readonly kind: 'growRootDisk'; readonly sizeGiB: number }
  | { readonly kind: 'setAffinityGroups'; readonly names: readonly string[] }

export interface CloudOperation {
  readonly id: string
  readonly act: Act
  readonly machine: string
  state: 'running' | 'done' | 'capacity' | 'failed'
  why: string | null
  /** True if a read of the operation returns 404, although the operation continues. */
  forgotten: boolean
}

/** Default offerings (VM sizes) of a simulated cloud. */
export const SIMULATED_OFFERINGS: readonly SimulatedOffering[] = [
  { name: 'small', cpu: 2, memoryMiB: 4096 },
  { name: 'medium', cpu: 4, memoryMiB: 8192 },
  { name: 'large', cpu: 8, memoryMiB: 16384 },
  { name: 'xlarge', cpu: 16, memoryMiB: 32768 },
]

export const NO_DELAYS: Readonly<SimulatedDelays> = { stopMs: 0, changeMs: 0, startMs: 0, bootMs: 0 }
