import type { Machine, Size } from '../model/machine.ts'
import type { NodeRecord } from '../model/node.ts'
import type { HostOffer, Offer, OfferedDaemonSet, OfferedLabel } from '../model/offer.ts'
import { CRITICAL_CLASSES, type PodRecord, podName } from '../model/pods.ts'
import { lastingDevicesIn } from '../model/resources.ts'
import type { WorkloadPolicy } from '../model/spec.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { isExempt } from '../workloads/exemptions.ts'
import { isLooping, isServing, timingOf } from '../workloads/pod-health.ts'
import { isDaemonSet, isFinished, missingPods, partsOf, type Workload, workloadOf } from '../workloads/workload.ts'
import { hostOfferWith } from './host-offer.ts'
import { isOfTheMachine, labelsOf, namesTheNode, neededKeys } from './placement.ts'

/** The offer shares an annotation of limited length with other data. */
const LONGEST_OFFER = 5_000
const MOST_BROKEN = 10
/** A healthy control-plane pod collects some restarts while other nodes change. */
const RESTARTS_OF_OLD_LOOP = 10

/** What runs on a node at one moment. */
export interface Running {
  readonly atMs: number
  readonly pods: readonly PodRecord[]
  /** The DaemonSets of these pods, if they exist and noderoll may read them. */
  readonly daemonSets: ReadonlyMap<WorkloadId, Workload>
  readonly policy: WorkloadPolicy
  readonly host?: HostOffer | undefined
}

/** Returns what a node offers now. */
export function offerOf(node: NodeRecord, machine: Machine, running: Running): Offer {
  const pods = running.pods.filter((pod) => isChecked(pod, running.policy))
  const isOldLoop = (pod: PodRecord): boolean =>
    (pod.crash?.count ?? 0) >= RESTARTS_OF_OLD_LOOP && isLooping(pod, timingOf(running.policy))
  return {
    taints: node.taints,
    node: sizeOf(node),
    machine: sizeOf(machine),
    offering: machine.offering,
    uid: node.uid,
    atMs: running.atMs,
    ...(running.host && { host: running.host }),
    resources: lastingDevicesIn(node.allocatable),
    staticPods: staticPodsOf(
      pods.filter((pod) => isServing(pod) && !isOldLoop(pod)),
      node.name,
    ),
    daemonSets: offeredDaemonSets(pods.filter(isServing), running),
    labels: offeredLabels(node, pods),
    ...oldDamageOf(node, running.pods),
  }
}

/** Returns the offer with which noderoll compares a node after its change (CKS-18). */
export function offerBefore({ marks: { attempt, acting, failure } }: NodeRecord, now: Offer): Offer | undefined {
  // An unfinished change may have caused the present state.
  if (acting !== null || failure !== null) return attempt?.before
  // An unfinished drain has evicted the pods that need labels.
  return boundedOffer({ ...now, labels: oncePerKey([...(now.labels ?? []), ...(attempt?.before?.labels ?? [])]) })
}

/** Leaves out the last items of the longest list until the offer is short enough to store. */
export function boundedOffer(offer: Offer): Offer {
  const { staticPods = [], daemonSets = [], labels = [], host } = offer
  const resources = Object.entries(offer.resources ?? {})
  const lists = [
    staticPods,
    daemonSets,
    labels,
    resources,
    host?.services ?? [],
    host?.oneshots ?? [],
    host?.mounts ?? [],
  ]
  const most = Math.max(...lists.map(({ length }) => length)) - 1
  if (most < 0 || JSON.stringify(offer).length <= LONGEST_OFFER) return offer
  return boundedOffer({
    ...offer,
    ...(host && { host: hostOfferWith(host, (_, index) => index < most) }),
    resources: Object.fromEntries(resources.slice(0, most)),
    staticPods: staticPods.slice(0, most),
    daemonSets: daemonSets.slice(0, most),
    labels: labels.slice(0, most),
  })
}

/** The kubelet appends the name of the node to the name of each static pod. */
export function staticPodsOf(pods: readonly PodRecord[], nodeName: string): string[] {
  const suffix = `-${nodeName}`
  return pods
    .filter(({ mirror, runsToEnd }) => mirror && !runsToEnd)
    .map(podName)
    .map((name) => (name.endsWith(suffix) ? name.slice(0, -suffix.length) : name))
}

/** Static pods and pods with a critical priority class must be Ready before their node returns to service. */
export function failingCriticalPods(pods: readonly PodRecord[]): PodRecord[] {
  return pods.filter((pod) => (pod.mirror || isCritical(pod)) && !pod.ready && !pod.terminating && !isFinished(pod))
}

/** The pods of a node that is down say nothing about their own health. */
export function oldDamageOf(node: NodeRecord, pods: readonly PodRecord[]): Pick<Offer, 'broken'> {
  const broken = node.ready === 'ready' ? [...new Set(failingCriticalPods(pods).map(ownNameOf))] : []
  return broken.length === 0 ? {} : { broken: broken.slice(0, MOST_BROKEN) }
}

/** Returns a name that the successor of a pod has too, also on another node. `verify.mayLose` uses it. */
export function ownNameOf(pod: PodRecord): string {
  const id = workloadOf(pod)
  return id === null ? (staticPodsOf([pod], pod.nodeName ?? '')[0] ?? podName(pod)) : podName(partsOf(id))
}

/** Keeps one entry for each label. The label of a DaemonSet counts less, so other workloads come first. */
export function oncePerKey(labels: readonly OfferedLabel[]): OfferedLabel[] {
  const sorted = labels.toSorted((a, b) => Number(isDaemonSet(a.by)) - Number(isDaemonSet(b.by)))
  return sorted.filter(({ key }, index) => sorted.findIndex((one) => one.key === key) === index)
}

/** False for a pod that has ended, and for one whose workload the spec leaves out of the checks. */
export function isWatched(pod: PodRecord, policy: WorkloadPolicy): boolean {
  return !isFinished(pod) && policy.recovery === 'wait' && !isExempt(workloadOf(pod), pod, policy)
}

/** `verify.criticalPods` decides about the static pods and the critical DaemonSets. */
function isChecked(pod: PodRecord, policy: WorkloadPolicy): boolean {
  return pod.mirror || (isDaemonSet(workloadOf(pod) ?? '') && isCritical(pod)) || isWatched(pod, policy)
}

function isCritical({ priorityClass }: PodRecord): boolean {
  return CRITICAL_CLASSES.includes(priorityClass)
}

function offeredDaemonSets(pods: readonly PodRecord[], { daemonSets }: Running): OfferedDaemonSet[] {
  const offered = [...daemonSets].flatMap(([id, workload]): OfferedDaemonSet[] => {
    const pod = pods.find((one) => workloadOf(one) === id)
    if (pod === undefined) return []
    const { namespace, name } = partsOf(id)
    const [revision, missing] = [workload.revision, missingPods(workload)]
    return [
      { namespace, name, revision, ...(missing > 0 && { missing }), ...(!isCritical(pod) && { isOrdinary: true }) },
    ]
  })
  // If the offer is too long, the critical ones stay.
  return offered.sort((a, b) => Number(a.isOrdinary ?? false) - Number(b.isOrdinary ?? false))
}

function offeredLabels(node: NodeRecord, pods: readonly PodRecord[]): OfferedLabel[] {
  const labels = labelsOf(node)
  const needed = pods
    .filter(({ controller, mirror }) => controller !== null && !mirror)
    .flatMap((pod) =>
      neededKeys(pod, labels).map((key) => ({
        key,
        value: labels[key] ?? '',
        by: workloadOf(pod) ?? `pod ${podName(pod)}`,
      })),
    )
  return oncePerKey(needed.filter(({ key }) => !isOfTheMachine(key) && !namesTheNode(key, node)))
}

function sizeOf({ cpu, memoryMiB }: Size): Size {
  return { cpu, memoryMiB }
}
