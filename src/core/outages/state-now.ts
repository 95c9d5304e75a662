import { servedWorkload } from '../drain/left-down.ts'
import type { StateNow } from '../model/applications.ts'
import { union } from '../model/change.ts'
import type { PooledMachine } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import type { PodRecord } from '../model/pods.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { bounded } from '../text/lists.ts'
import { isPlaceholder, isServing } from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { isDaemonSet, isFinished, isOfOperator, partsOf } from '../workloads/workload.ts'

/** The cluster at one moment. */
export interface Census {
  /** The workloads whose controllers noderoll can read. Only a controller shows a workload that has no pod at all. */
  readonly listed: readonly { readonly id: WorkloadId; readonly wanted: number }[]
  readonly pods: readonly PodRecord[]
  /** The nodes that are Ready, and whose machines are not off. A pod on any other can still look Ready. */
  readonly running: ReadonlySet<string>
}

export function runningNodes(nodes: readonly NodeRecord[], members: readonly PooledMachine[]): Set<string> {
  const off = new Set(members.flatMap(({ machine, node }) => (machine.power === 'stopped' ? node?.name : [])))
  return new Set(nodes.flatMap(({ name, ready }) => (ready === 'ready' && !off.has(name) ? name : [])))
}

/** Returns each workload that wants a pod, and has none that serves. */
export function downIn({ listed, pods, running }: Census): WorkloadId[] {
  const isUp = (pod: PodRecord): boolean => isPlaceholder(pod) || (isServing(pod) && running.has(pod.nodeName ?? ''))
  // An operator may have removed a pod on purpose, unless the pod's node is dead.
  const isWanted = (pod: PodRecord): boolean =>
    !isFinished(pod) && (!pod.terminating || !running.has(pod.nodeName ?? ''))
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

/** A pod stays Ready, and in its Service, even if its node cannot reach the others. */
export function doubtedAmong(nodes: readonly NodeRecord[], pods: PodLookup): string[] {
  return nodes
    .filter(({ name, ready, marks }) => marks.failure && ready === 'ready' && pods.on(name).some(isServing))
    .map(({ name }) => name)
}
