import { type Remedy, risky } from '../findings/remedy.ts'
import { union } from '../model/change.ts'
import type { Machine } from '../model/machine.ts'
import type { NodeRecord } from '../model/node.ts'
import type { Offer, OfferedDaemonSet, OfferedLabel } from '../model/offer.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { sizeInName } from '../program/size-name.ts'
import { isServing } from '../workloads/pod-health.ts'
import {
  APPS_KINDS,
  isDaemonSet,
  isFinished,
  partsOf,
  sayUnready,
  type Workload,
  workloadOf,
} from '../workloads/workload.ts'
import { type HostLoss, hostOfferWith } from './host-offer.ts'
import { staticPodsOf } from './offer-of-node.ts'
import { labelsOf, selectsNode, untolerated } from './placement.ts'

/** Something that a node offered before its change, and does not offer now. */
export type Loss = {
  /** The name for `verify.mayLose`. */
  readonly name: string
  readonly why: string
} & (
  | { readonly kind: 'resource' | 'static pod' | HostLoss['kind'] }
  | { readonly kind: 'label'; readonly label: OfferedLabel }
  | { readonly kind: 'DaemonSet'; readonly daemonSet: OfferedDaemonSet }
)

export interface NodeNow {
  readonly node: NodeRecord
  readonly machine: Machine | null
  readonly pods: readonly PodRecord[]
}

/** Larger amounts are not counts of devices. They can vary from boot to boot, so any amount above 0 is enough. */
const MOST_DEVICES = 256

/** Returns what the node lacks. `isLostOnPurpose` must still check each loss that has a workload. */
export function lossesOf(before: Offer, { node, machine, pods }: NodeNow): Loss[] {
  const offer = forSize(before, machine)
  return [
    ...lostResources(offer, node),
    ...lostStaticPods(offer, node, pods),
    ...lostLabels(offer, node),
    ...lostDaemonSets(offer, pods),
  ]
}

/** Returns the workload that can show that a loss is no loss, or null. */
export function workloadOfLoss(loss: Loss): WorkloadId | null {
  if (loss.kind === 'DaemonSet') return `DaemonSet ${loss.name}`
  return loss.kind === 'label' && APPS_KINDS.includes(partsOf(loss.label.by).kind) ? loss.label.by : null
}

/** True if the workload of a loss no longer needs the label, or no longer belongs on the node. */
export function isLostOnPurpose(loss: Loss, workload: Workload | null, before: Offer, now: NodeNow): boolean {
  if (workload === null) return true
  const { placement } = workload
  const { labels: offered, uid } = forSize(before, now.machine)
  if (placement === undefined || offered === undefined) return false
  const labels = labelsOf(now.node)
  const restored = { ...labels, ...Object.fromEntries(offered.map(({ key, value }) => [key, value])) }
  if (loss.kind === 'label') return selectsNode(placement, labels) || !selectsNode(placement, restored)
  // A restart removes no label. If the same Node lacks one, a client has taken the DaemonSet off the node.
  const isSelected = selectsNode(placement, labels) || (uid !== now.node.uid && selectsNode(placement, restored))
  return !isSelected || untolerated(placement, now.node.taints).length > 0
}

export function withoutLosses(offer: Offer, losses: readonly Loss[]): Offer {
  const stays = (kind: Loss['kind'], name: string): boolean =>
    !losses.some((loss) => loss.kind === kind && loss.name === name)
  return {
    ...offer,
    ...(offer.host && { host: hostOfferWith(offer.host, (name) => stays('service', name)) }),
    resources: Object.fromEntries(Object.entries(offer.resources ?? {}).filter(([name]) => stays('resource', name))),
    staticPods: (offer.staticPods ?? []).filter((name) => stays('static pod', name)),
    daemonSets: (offer.daemonSets ?? []).filter((one) => stays('DaemonSet', podName(one))),
    labels: (offer.labels ?? []).filter(({ key }) => stays('label', key)),
  }
}

function lostResources({ resources = {} }: Pick<Offer, 'resources'>, node: NodeRecord): Loss[] {
  return Object.entries(resources).flatMap(([name, had]): Loss[] => {
    const has = node.allocatable?.[name] ?? 0
    if (has >= had || (has > 0 && had > MOST_DEVICES)) return []
    const why = `the node offers ${has} of ${name} instead of ${had}; check the driver and the device plugin`
    return [{ kind: 'resource', name, why }]
  })
}

/** A resize may remove devices on purpose. Returns a warning for each resource of which nothing is left. */
export function resizeWarnings(before: Offer, { node, machine }: NodeNow, mayLose: readonly string[] = []): string[] {
  if (machine === null || forSize(before, machine) === before) return []
  return lostResources(before, node)
    .filter(({ name }) => !node.allocatable?.[name] && !mayLose.includes(name))
    .map(
      ({ name }) =>
        `a node offered no ${name} after its resize from ${before.offering} to ${machine.offering}. If the new size has this resource, check the driver and the device plugin. Otherwise, add ${name} to verify.mayLose (risk: each node can lose it, unnoticed)`,
    )
}

/** Devices and their labels can belong to a named size. A size such as `4cpu-8gib` includes none. */
function forSize(offer: Offer, machine: Machine | null): Offer {
  const hasDevices = Object.keys(offer.resources ?? {}).length > 0
  const isResized = machine !== null && machine.offering !== offer.offering
  const isOnlyCpusAndMemory = [offer.offering, machine?.offering].every((name = '') => sizeInName(name) !== null)
  return hasDevices && isResized && !isOnlyCpusAndMemory ? { ...offer, resources: {}, labels: [] } : offer
}

function lostStaticPods({ staticPods = [] }: Offer, node: NodeRecord, pods: readonly PodRecord[]): Loss[] {
  const running = staticPodsOf(pods.filter(isServing), node.name)
  const advice = 'check its manifest on the host, and the log of the kubelet'
  return staticPods
    .filter((name) => !running.includes(name))
    .map((name) => ({ kind: 'static pod', name, why: `the static pod ${name} no longer runs on the node; ${advice}` }))
}

/** The label of a DaemonSet counts through the pod of that DaemonSet. */
function lostLabels({ labels = [] }: Offer, node: NodeRecord): Loss[] {
  return labels.flatMap((label): Loss[] => {
    const { key, value, by } = label
    const why = `the node lacks the label ${key}=${value}, which ${by} needs; add the label to the node`
    const loss = { kind: 'label', name: key, label, why } as const
    // Only the template of a workload shows whether another value will do.
    const isLost = workloadOfLoss(loss) === null ? !(key in node.labels) : node.labels[key] !== value
    return isLost && !isDaemonSet(by) ? [loss] : []
  })
}

function lostDaemonSets({ daemonSets = [], uid }: Offer, pods: readonly PodRecord[]): Loss[] {
  return daemonSets.flatMap((daemonSet): Loss[] => {
    const name = podName(daemonSet)
    const own = pods.filter((pod) => workloadOf(pod) === `DaemonSet ${name}` && !isFinished(pod))
    if (own.some(isServing)) return []
    const [pod] = own
    const absent = uid === undefined ? 'runs on the old nodes, but not on this node' : 'no longer runs on the node'
    const why =
      pod === undefined
        ? `DaemonSet ${name} ${absent}; compare its node selector with the labels of the node`
        : `DaemonSet ${name} is not back: ${sayUnready(pod)}; find the cause with kubectl describe pod`
    return [{ kind: 'DaemonSet', name, daemonSet, why }]
  })
}

export function waysToLose(losses: readonly Pick<Loss, 'name'>[]): Remedy[] {
  const names = union(losses.map(({ name }) => name))
  const text = `if that loss is intended, add ${names.join(', ')} to verify.mayLose`
  const risk = 'each node can lose the same, unnoticed'
  return names.length === 0 ? [] : [risky('relax', { text, spec: { verify: { mayLose: names } }, risk })]
}
