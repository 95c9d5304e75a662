import type { SimulatedMachine, SimulatedOffering, SimulatedTaint } from '../cloud/cloud-state.ts'
import type { KubeObject } from '../kube-api.ts'
import { canonicalQuantity } from '../kubernetes/objects/quantity.ts'

export interface NodeObject extends KubeObject {
  readonly spec: {
    readonly providerID?: string
    readonly unschedulable?: boolean
    readonly taints?: readonly SimulatedTaint[]
  }
  readonly status: {
    readonly conditions?: readonly NodeCondition[]
    readonly nodeInfo?: { readonly bootID: string; readonly kubeletVersion?: string }
    readonly capacity?: Readonly<Record<string, string>>
  }
}

export interface NodeCondition {
  readonly type: string
  readonly status: 'True' | 'False' | 'Unknown'
  readonly reason?: string
  readonly message?: string
  readonly lastHeartbeatTime?: string
  readonly lastTransitionTime?: string
}

/** The data that a kubelet reports about its node. */
export interface NodeReport {
  readonly nodeName: string
  readonly ready: {
    readonly status: 'True' | 'False' | 'Unknown'
    readonly reason: string
    readonly message: string
  }
  readonly bootId: string
  readonly systemUuid: string
  readonly machineId: string
  readonly address: string
  readonly offering: SimulatedOffering
  readonly kubeletVersion: string
  readonly rootFsGiB: number
  readonly pods: number
  readonly devices: Readonly<Record<string, number>>
  readonly hasDiskPressure?: boolean
  /** Current time of the node's clock in ISO 8601 format. Tests can set this clock ahead. */
  readonly now: string
}

/** Only a new Node gets it. Source: pkg/nodemanager/nodemanager.go in kubernetes-sigs/cloud-provider-azure. */
const OFFERING_LABEL = 'node.kubernetes.io/instance-type'

/** Size of the file system, as a fraction of the disk size. */
const FILE_SYSTEM_SHARE = 0.96
/** Fraction of the file system that pods can use. */
const ALLOCATABLE_SHARE = 0.9
const KIB_PER_GIB = 1024 * 1024
const SYSTEM_RESERVED_MIB = 256

/** Builds the Node object that a kubelet creates when it registers. */
export function newNode(machine: SimulatedMachine, report: NodeReport): unknown {
  return {
    apiVersion: 'v1',
    kind: 'Node',
    metadata: { name: report.nodeName, labels: { [OFFERING_LABEL]: machine.offering, ...nodeLabels(machine) } },
    spec: {
      providerID: machine.providerId,
      ...(machine.nodeTaints.length === 0 ? {} : { taints: machine.nodeTaints }),
    },
    status: { addresses: addressesOf(machine, report), ...statusOf(report, []) },
  }
}

export function nodeLabels(machine: SimulatedMachine): Record<string, string> {
  return {
    'kubernetes.io/hostname': machine.name,
    'kubernetes.io/os': 'linux',
    'kubernetes.io/arch': 'amd64',
    ...machine.nodeLabels,
  }
}

/**
 * Builds a merge patch for the status of a running node. Returns null if the Ready condition, the boot id, the version
 * and the capacity are unchanged.
 */
export function statusPatch(node: NodeObject, machine: SimulatedMachine, report: NodeReport): unknown {
  const wanted = statusOf(report, node.status.conditions ?? [])
  const { conditions, nodeInfo, capacity = {} } = node.status
  const same =
    readyOf(conditions)?.status === report.ready.status &&
    (conditions ?? []).some(({ reason }) => reason === DISK_PRESSURE.reason) === (report.hasDiskPressure ?? false) &&
    nodeInfo?.bootID === report.bootId &&
    nodeInfo.kubeletVersion === report.kubeletVersion &&
    Object.entries(wanted.capacity).every(([name, quantity]) => sameQuantity(capacity[name], quantity))
  if (same) return null
  return {
    metadata: preconditionsOf(node),
    status: { addresses: addressesOf(machine, report), ...wanted },
  }
}

/**
 * Builds a merge patch that changes only the Ready condition. Returns null if the condition already has this status.
 */
export function readyPatch(node: NodeObject, ready: NodeReport['ready'], now: string): unknown {
  const before = node.status.conditions ?? []
  if (readyOf(before)?.status === ready.status) return null
  return { metadata: preconditionsOf(node), status: { conditions: withReady(before, ready, now) } }
}

/** A real kubelet patches only its own conditions. This one replaces the list, so its copy of the others must be current. */
function preconditionsOf({ metadata: { uid, resourceVersion }, status }: NodeObject): object {
  const hasOthers = status.conditions?.some(({ type }) => !/^Ready$|Pressure$/.test(type))
  return hasOthers ? { uid, resourceVersion } : { uid }
}

export function readyOf(conditions: readonly NodeCondition[] | undefined): NodeCondition | undefined {
  return conditions?.find(({ type }) => type === 'Ready')
}

function addressesOf(machine: SimulatedMachine, { address }: NodeReport): unknown {
  return [
    { type: 'InternalIP', address },
    { type: 'Hostname', address: machine.name },
    ...(machine.externalIp ? [{ type: 'ExternalIP', address: machine.externalIp }] : []),
  ]
}

function statusOf(report: NodeReport, before: readonly NodeCondition[]) {
  const { offering, rootFsGiB, pods, now } = report
  const diskKiB = Math.floor(rootFsGiB * FILE_SYSTEM_SHARE * KIB_PER_GIB)
  const devices = Object.fromEntries(Object.entries(report.devices).map(([name, count]) => [name, String(count)]))
  return {
    capacity: {
      ...devices,
      cpu: String(offering.cpu),
      memory: `${offering.memoryMiB * 1024}Ki`,
      pods: String(pods),
      'ephemeral-storage': `${diskKiB}Ki`,
    },
    allocatable: {
      ...devices,
      cpu: String(offering.cpu),
      memory: `${Math.max(0, offering.memoryMiB - SYSTEM_RESERVED_MIB) * 1024}Ki`,
      pods: String(pods),
      'ephemeral-storage': String(Math.floor(diskKiB * 1024 * ALLOCATABLE_SHARE)),
    },
    nodeInfo: {
      bootID: report.bootId,
      kubeletVersion: report.kubeletVersion,
      machineID: report.machineId,
      systemUUID: report.systemUuid,
      kernelVersion: '6.1.0-simulated',
      osImage: 'noderoll simulation',
      containerRuntimeVersion: 'containerd://2.1.0',
      kubeProxyVersion: '',
      operatingSystem: 'linux',
      architecture: 'amd64',
    },
    conditions: withReady(withPressures(before, report), report.ready, now),
  }
}

function withReady(
  before: readonly NodeCondition[],
  ready: NodeReport['ready'],
  now: string,
): readonly NodeCondition[] {
  return withCondition(before, { type: 'Ready', ...ready }, now)
}

const DISK_PRESSURE = {
  status: 'True',
  reason: 'KubeletHasDiskPressure',
  message: 'kubelet has disk pressure',
} as const

function withPressures(
  before: readonly NodeCondition[],
  { now, hasDiskPressure }: NodeReport,
): readonly NodeCondition[] {
  let conditions = before
  for (const resource of ['Memory', 'Disk', 'PID']) {
    const fine = {
      status: 'False',
      reason: `KubeletHasNo${resource}Pressure`,
      message: 'kubelet has no pressure',
    } as const
    conditions = withCondition(
      conditions,
      { type: `${resource}Pressure`, ...(resource === 'Disk' && hasDiskPressure ? DISK_PRESSURE : fine) },
      now,
    )
  }
  return conditions
}

/** Adds or replaces one condition. Returns all conditions, because a merge patch replaces the whole list. */
function withCondition(
  before: readonly NodeCondition[],
  condition: NodeCondition,
  now: string,
): readonly NodeCondition[] {
  const old = before.find(({ type }) => type === condition.type)
  const changedAt = old?.status === condition.status ? (old.lastTransitionTime ?? now) : now
  const fresh = { ...condition, lastHeartbeatTime: now, lastTransitionTime: changedAt }
  return [...before.filter(({ type }) => type !== condition.type), fresh]
}

/** Compares quantities by value, because the API server changes their format: it stores 8388608Ki as 8Gi. */
function sameQuantity(one = '', other = ''): boolean {
  return one === other || canonicalQuantity(one) === canonicalQuantity(other)
}
