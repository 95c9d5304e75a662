import { servedWorkload } from '../drain/left-down.ts'
import type { StateNow } from '../model/applications.ts'
import { union } from '../model/change.ts'
import type { PooledMachine } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import type { PodRecord } from '../model/pods.ts'
import { podName } from '../model/pods.ts'
import type { Terms } from '../model/terms.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { bounded } from '../text/lists.ts'
import { isPlaceholder, isServing } from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { belongsToNode } from '../workloads/room.ts'
import { byWorkload, isDaemonSet, isFinished, isOfOperator, partsOf, workloadOf } from '../workloads/workload.ts'

/** The cluster at one moment. */
export interface Census {
  /** The workloads whose controllers noderoll can read. Only a controller shows a workload that has no pod at all. */
  readonly listed: readonly { readonly id: WorkloadId; readonly wanted: number }[]
  readonly pods: readonly PodRecord[]
  /** For each node, whether it is Ready, and its machine is not off. A pod on any other can still look Ready. */
  readonly running: ReadonlyMap<string, boolean>
}

export function runningNodes(nodes: readonly NodeRecord[], members: readonly PooledMachine[]): Census['running'] {
  const off = new Set(members.flatMap(({ machine, node }) => (machine.power === 'stopped' ? node?.name : [])))
  return new Map(nodes.map(({ name, ready }) => [name, ready === 'ready' && !off.has(name)]))
}

/** Returns each workload that wants a pod, and has none that serves. */
export function downIn({ listed, pods, running }: Census): WorkloadId[] {
  const runs = ({ nodeName }: PodRecord): boolean => running.get(nodeName ?? '') === true
  const isUp = (pod: PodRecord): boolean => isPlaceholder(pod) || (isServing(pod) && runs(pod))
  // Kubernetes removes the pods of a deleted Node only after a while.
  const isOrphan = (pod: PodRecord): boolean =>
    belongsToNode(pod) && pod.nodeName !== null && !running.has(pod.nodeName)
  // An operator may have removed a pod on purpose, unless the pod's node is dead.
  const isWanted = (pod: PodRecord): boolean => !isFinished(pod) && !isOrphan(pod) && (!pod.terminating || !runs(pod))
  const unlisted = pods.flatMap((pod) => (isWanted(pod) && servedWorkload(pod)) || []).filter(isShownByPods)
  const up = new Set(pods.filter(isUp).map(servedWorkload))
  return union(
    listed.flatMap(({ id, wanted }) => (wanted > 0 ? id : [])),
    unlisted,
  ).filter((id) => !up.has(id))
}

/** A DaemonSet wants no pod on a dead node, but still misses it. */
function isShownByPods(id: WorkloadId): boolean {
  return isOfOperator(id) || isDaemonSet(id) || partsOf(id).kind === 'ReplicaSet'
}

/** Sorts the workloads that are down into new and old outages. Without a whole census, it claims nothing of the others. */
export function stateNow(all: readonly WorkloadId[], isNew: (id: WorkloadId) => boolean, isWhole: boolean): StateNow {
  const [down, before] = [all.filter(isNew), all.filter((id) => !isNew(id))]
  return {
    ...(down.length > 0 && { down: bounded(down) }),
    ...(before.length > 0 && { downBefore: bounded(before) }),
    ...(isWhole && { others: before.length > 0 ? 'downBefore' : 'up' }),
  }
}

/** What can make an outage no reason to deny a success. */
export interface Excuses extends Pick<Terms, 'nodesReturn' | 'mayAwaitNode'> {
  readonly pods: PodLookup
  isAccepted(id: WorkloadId): boolean
}

/** Returns the workloads that are `down`, although nobody has accepted that, and no plan has named them as waiting. */
export function unexcused(down: readonly WorkloadId[], excuses: Excuses): WorkloadId[] {
  const { pods, nodesReturn, mayAwaitNode, isAccepted } = excuses
  const hasNoNode = (pod: PodRecord): boolean => pod.nodeName === null || pod.terminating || isFinished(pod)
  const awaitsItsNode = (id: WorkloadId): boolean => !nodesReturn && mayAwaitNode(id) && pods.of(id).every(hasNoNode)
  return down.filter((id) => !isAccepted(id) && !awaitsItsNode(id))
}

/** A pod stays Ready, and in its Service, even if its node cannot reach the others. */
export function doubtedAmong(nodes: readonly NodeRecord[], pods: PodLookup): string[] {
  return nodes
    .filter(({ name, ready, marks }) => marks.failure && ready === 'ready' && pods.on(name).some(isServing))
    .map(({ name }) => name)
}

/** Returns the Ready pods of applications on these nodes. Those that have no replica elsewhere come first. */
export function podsOnChanged(nodes: Iterable<string>, pods: PodLookup): string[] {
  const own = [...nodes].flatMap((node) => pods.on(node)).filter((pod) => isServing(pod) && !belongsToNode(pod))
  const counts = byWorkload(own)
  const elsewhere = new Map([...counts].map(([id, { length }]) => [id, pods.of(id).filter(isServing).length - length]))
  const rankOf = (pod: PodRecord): number => elsewhere.get(workloadOf(pod) ?? '') ?? 0
  return own.sort((a, b) => rankOf(a) - rankOf(b) || podName(a).localeCompare(podName(b))).map(podName)
}
