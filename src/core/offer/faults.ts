import { type Remedy, risky } from '../findings/remedy.ts'
import { type Machine, sayPower } from '../model/machine.ts'
import type { NodeRecord } from '../model/node.ts'
import type { Offer } from '../model/offer.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import type { Limits } from '../model/spec.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { workloadOf } from '../workloads/workload.ts'
import { type Loss, lossesOf } from './losses.ts'
import { failingCriticalPods, ownNameOf } from './offer-of-node.ts'
import { whyOldSize, whyTooLittleMemory } from './reported-size.ts'

/**
 * One way in which a node is not healthy. `name` tells it from others of its kind.
 * - `condition`: a taint with which Kubernetes shows a condition, such as disk pressure.
 * - `taint`: any other taint that keeps pods away.
 */
export type Fault =
  | Loss
  | {
      readonly kind: 'power' | 'readiness' | 'condition' | 'taint' | 'runtime' | 'size'
      readonly name: string
      readonly why: string
    }
  | { readonly kind: 'critical pod'; readonly name: string; readonly why: string; readonly pod: PodRecord }

export type FaultKind = Fault['kind']

export interface Examined {
  readonly node: NodeRecord
  /** Null if the caller has not read the machine. */
  readonly machine: Machine | null
  /** Missing if the caller has not read the pods. */
  readonly pods?: readonly PodRecord[]
}

export interface Expectation {
  /** What the node had before its change is no fault. Missing if that is unknown. */
  readonly before?: Offer | undefined
  readonly startupTaints?: readonly string[] | undefined
}

const OF_CONDITION = 'node.kubernetes.io/'
/** noderoll checks the cordon and the condition Ready directly. */
const CHECKED_DIRECTLY = ['unschedulable', 'not-ready', 'unreachable'].map((name) => `${OF_CONDITION}${name}`)
/** Taints with this prefix keep a node out of service, even if the node had them before the rollout. */
const CLOUD_PROVIDER = 'node.cloudprovider.kubernetes.io/'

/** The one definition of a healthy node (CKS-18). Callers name what they excuse, so a new check counts everywhere. */
export function faultsOf(now: Examined, expected: Expectation, excused: readonly FaultKind[] = []): Fault[] {
  const counts = ({ kind }: Fault): boolean => !excused.includes(kind)
  // A node that is down reports an outdated state.
  const down = [...faultsOfLife(now)].filter(counts)
  return down.length > 0 ? down : [...faultsOfNode(now, expected), ...faultsOfOffer(now, expected)].filter(counts)
}

export function isLoss(fault: Fault): fault is Loss {
  return ['resource', 'static pod', 'label', 'DaemonSet', 'service', 'mount'].includes(fault.kind)
}

/** False if the spec allows this fault. */
export function isDemanded(fault: Fault, limits: Pick<Limits, 'waitsForCriticalPods' | 'mayLose'>): boolean {
  return (limits.waitsForCriticalPods || !isCritical(fault)) && !limits.mayLose?.includes(fault.name)
}

export function isCritical(fault: Fault): boolean {
  const { kind } = fault
  return kind === 'critical pod' || kind === 'static pod' || (kind === 'DaemonSet' && !fault.daemonSet.isOrdinary)
}

/** Returns the workload whose pod is missing or not Ready. Null for all other faults. */
export function workloadOfFault(fault: Fault): WorkloadId | null {
  if (fault.kind === 'critical pod') return workloadOf(fault.pod)
  return fault.kind === 'DaemonSet' ? `DaemonSet ${fault.name}` : null
}

export function waysPastTaint({ kind, name }: Fault): Remedy[] {
  const text = `if the taint ends after the uncordon, add ${name} to verify.startupTaints`
  const risk = 'a node that takes no pods can pass'
  return kind === 'taint' ? [risky('relax', { text, spec: { verify: { startupTaints: [name] } }, risk })] : []
}

export function sayReadiness({ ready }: NodeRecord): string {
  return ready === 'notReady' ? 'is not ready' : 'has stopped reporting its status'
}

/** True for a taint, or its key, with which Kubernetes shows a condition of a Ready node. */
export function isOfCondition(taint: string): boolean {
  return taint.startsWith(OF_CONDITION) && !CHECKED_DIRECTLY.includes(keyOfTaint(taint))
}

function* faultsOfLife({ node, machine }: Examined): Iterable<Fault> {
  if (machine !== null && machine.power !== 'running')
    yield { kind: 'power', name: machine.power, why: sayPower('its machine', machine) }
  if (node.ready !== 'ready') yield { kind: 'readiness', name: node.ready, why: `the node ${sayReadiness(node)}` }
}

function* faultsOfNode({ node, machine }: Examined, { before, startupTaints = [] }: Expectation): Iterable<Fault> {
  for (const taint of node.taints) {
    const name = keyOfTaint(taint)
    if (CHECKED_DIRECTLY.includes(name) || startupTaints.includes(name)) continue
    if (!name.startsWith(CLOUD_PROVIDER) && before?.taints.includes(taint) !== false) continue
    const [kind, advice] = isOfCondition(name)
      ? (['condition', `find the cause with: kubectl describe node ${node.name}`] as const)
      : (['taint', 'remove the taint'] as const)
    yield { kind, name, why: `the taint ${taint} prevents new pods; ${advice}` }
  }
  if (node.hasNoRuntime) {
    const why = 'the kubelet cannot reach the container runtime; read the logs of both on the host'
    yield { kind: 'runtime', name: 'container runtime', why }
  }
  const why = before && machine && (whyOldSize(node, machine, before) ?? whyTooLittleMemory(node, machine, before))
  if (why) yield { kind: 'size', name: 'size', why }
}

function* faultsOfOffer({ node, machine, pods }: Examined, { before = { taints: [] } }: Expectation): Iterable<Fault> {
  const offer = pods === undefined ? { ...before, staticPods: [], daemonSets: [], labels: [] } : before
  for (const pod of failingCriticalPods(pods ?? [])) {
    const name = ownNameOf(pod)
    if (!before.broken?.includes(name))
      yield { kind: 'critical pod', name, pod, why: `pod ${podName(pod)} is not ready` }
  }
  yield* lossesOf(offer, { node, machine, pods: pods ?? [] })
}

function keyOfTaint(taint: string): string {
  return taint.split(':')[0] ?? taint
}
