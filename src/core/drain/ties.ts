import { candidatesAmong } from '../capacity/candidates.ts'
import { isMarked } from '../model/marks.ts'
import type { NodeRecord } from '../model/node.ts'
import { type BudgetRecord, type PodRecord, podName } from '../model/pods.ts'
import { hasDevices, isDevice } from '../model/resources.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { belongsToNode, mayFit, roomOn } from '../workloads/room.ts'
import { isFinished, workloadOf } from '../workloads/workload.ts'
import { isDetached } from './detached.ts'
import { selectsPod } from './disruption-budgets.ts'
import { operatorKind } from './operator-budgets.ts'
import { isCritical } from './order.ts'
import { hasItsTurn, type PodStanding } from './standing.ts'
import type { VolumeRecord } from './volumes.ts'
import { mayServeWebhook, mayStopFirst } from './way-to-move.ts'

/** Adds their PersistentVolumes to the pods that have claims, and their disks to their requests. */
export function withVolumes(pods: readonly PodRecord[], volumes: readonly VolumeRecord[]): PodRecord[] {
  const byClaim = new Map(volumes.flatMap((one) => (one.claim && !one.isReleased ? [[podName(one.claim), one]] : [])))
  return pods.map((pod) => {
    const { namespace, claims } = pod
    if (claims.length === 0) return pod
    const own = [...new Set(claims)].flatMap((name) => byClaim.get(podName({ namespace, name })) ?? [])
    const names = own.flatMap(({ disks }) => disks?.resource ?? [])
    const disks = Object.fromEntries(names.map((name) => [name, names.filter((one) => one === name).length]))
    return { ...pod, volumes: own, requests: { ...pod.requests, ...disks } }
  })
}

/** A Pending pod keeps its requests, because it may wait for such a resource. */
export function withListedDevices(pods: readonly PodRecord[], nodes: readonly NodeRecord[]): PodRecord[] {
  return pods.map((pod) => (pod.nodeName === null ? pod : withoutUnlisted(pod, nodes)))
}

/** A pod can run with a resource that no Node lists, such as one of a scheduler extender. That ties it to no node. */
export function withoutUnlisted(pod: PodRecord, nodes: readonly NodeRecord[]): PodRecord {
  if (!hasDevices(pod.requests)) return pod
  const { cpu, memoryMiB, ...others } = pod.requests
  const counts = (name: string): boolean => !isDevice(name) || nodes.some(({ allocatable = {} }) => name in allocatable)
  const kept = Object.entries(others).filter(([name]) => counts(name))
  return { ...pod, requests: { cpu, memoryMiB, ...Object.fromEntries(kept) } }
}

/** True if a drain can take this pod from a workload. */
export function mayBeTied(pod: PodRecord): boolean {
  return (workloadOf(pod) !== null || isDetached(pod)) && !belongsToNode(pod) && !isFinished(pod)
}

/**
 * Returns the pods that no other node could run, even if it were empty. They are down from their eviction until their
 * own node is back.
 */
export function tiedPods(pods: readonly PodRecord[], nodes: readonly NodeRecord[]): PodRecord[] {
  const nodesFor = candidatesAmong(nodes, (node) => node)
  const suits = (pod: PodRecord, node: NodeRecord): boolean =>
    node.name !== pod.nodeName && mayFit(pod, roomOn(node, []))
  const candidates = pods.filter(mayBeTied)
  const tied = new Set(candidates.filter((pod) => !nodesFor(pod).some((node) => suits(pod, node))))
  // A volume for one node stays with its tied pod, and so do the other pods that use it.
  const staying = new Set([...tied].flatMap(({ volumes = [] }) => volumes.filter((one) => !one.servesManyNodes)))
  return candidates.filter((pod) => tied.has(pod) || pod.volumes?.some((one) => staying.has(one)))
}

/** Returns a node as it will be when noderoll has finished its work on it. */
export function asReturned(node: NodeRecord): NodeRecord {
  return isMarked(node.marks) ? asWorking(node) : node
}

/** Returns a node as a rollout leaves it. Only the cordon of another client stays. */
export function asWorking(node: NodeRecord): NodeRecord {
  const taints = node.taints.filter((taint) => !taint.startsWith('node.kubernetes.io/'))
  return { ...node, taints, ready: 'ready', unschedulable: node.unschedulable && node.marks.bootId === null }
}

/** Returns the tied pods that must go before the storage of their node. None goes while another pod must still leave. */
export function awaitedByStorage(tied: readonly PodRecord[], left: readonly PodStanding[]): PodRecord[] {
  const others = left.filter(({ standing }) => standing.kind !== 'last' && standing.kind !== 'queued')
  return tied.filter((pod) => others.every((one) => hasItsTurn(one) && mayStoreFor(one.pod, pod)))
}

/** Adds the tied pods that could otherwise block the drain while the `users` of the storage are down. */
export function withCompanions(
  users: readonly PodRecord[],
  tied: readonly PodRecord[],
  budgets: readonly BudgetRecord[],
  pods: PodLookup,
): PodRecord[] {
  const hasLimit = (pod: PodRecord): boolean =>
    pods.of(workloadOf(pod) ?? '').length > 1 || budgets.some((one) => selectsPod(one, pod))
  const going = [...users, ...tied.filter(hasLimit)]
  return going.some(mayServeWebhook) ? [...going, ...tied.filter(mayStopFirst)] : going
}

/**
 * True if `server` may be the storage of its node, and protected until `pod` has left. Longhorn, for example, waits for
 * the users of its volumes.
 */
export function mayStoreFor(server: PodRecord, pod: PodRecord): boolean {
  if (server.claims.length > 0 || !server.ready) return false
  const isOfOperator = operatorKind(server.controller) !== null
  const isPinned = server.nodeTerms.some(({ matchLabels }) => 'kubernetes.io/hostname' in matchLabels)
  const onNodePaths = pod.volumes?.filter(({ isNodePath }) => isNodePath) ?? []
  return (
    (isOfOperator || isPinned) && pod.uid !== server.uid && (pod.claims.length > onNodePaths.length || isCritical(pod))
  )
}
