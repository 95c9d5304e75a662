// Without a budget, a store counts its missing members against its limit, whoever has broken them.

import { type Remedy, risky } from '../findings/remedy.ts'
import { isMarked } from '../model/marks.ts'
import type { NodeRecord } from '../model/node.ts'
import type { NodeDrain } from '../model/node-drain.ts'
import { awaitsUnseal, type PodRecord } from '../model/pods.ts'
import { isIgnored } from '../model/terms.ts'
import { type WorkloadId, withoutKind } from '../model/workload-state.ts'
import type { Gap } from '../workloads/causes.ts'
import type { Count } from '../workloads/count.ts'
import { sayGaps } from '../workloads/judgement.ts'
import type { Limit } from '../workloads/limit.ts'
import { failingSeconds, isStarting, isUnschedulable, mayBeSlow } from '../workloads/pod-health.ts'
import { isPrimary } from '../workloads/primaries.ts'
import { avoids, isAllowedOn } from '../workloads/room.ts'
import { skipRemedies } from '../workloads/skip-remedies.ts'
import { isOnDeadNode } from '../workloads/surroundings.ts'
import { isDaemonSet, isFinished, isOfOperator, partsOf } from '../workloads/workload.ts'
import { type KeptPod, repairOf } from './no-comeback.ts'
import { asWorking } from './ties.ts'

export interface StoreFacts {
  readonly limit: Limit
  readonly nodes: readonly NodeRecord[]
  readonly drain?: NodeDrain | undefined
}

/** True for a member with data, and for a pod whose workload has no node to spare. `pods` are those of its workload. */
export function isOfStore(
  id: WorkloadId,
  pod: PodRecord,
  pods: readonly PodRecord[],
  nodes: readonly NodeRecord[],
): boolean {
  if (hasData(id, pod)) return true
  const needed = avoids(pod, pod) ? pods.filter((one) => !isFinished(one) && !one.terminating).length : 1
  const suitable = nodes.values().filter((node) => isAllowedOn(pod, asWorking(node)))
  return !isDaemonSet(id) && suitable.drop(needed).next().done === true
}

/** Returns the members that count against the eviction of `pod`. `goesWithIt` selects those that may wait with it. */
export function missingMembers(
  pod: PodRecord,
  count: Count,
  { limit, nodes, drain }: StoreFacts,
  goesWithIt: (other: PodRecord) => boolean,
): Gap[] {
  const { id, pods, ready, wanted, oldGaps, gaps } = count
  const isGivenUp = isIgnored(id, drain) && !isPrimary(pod)
  if (ready >= wanted || limit.budget !== undefined || isGivenUp || !isOfStore(id, pod, pods, nodes)) return []
  const isAway = ({ name, ready, unschedulable, marks }: NodeRecord): boolean =>
    name !== pod.nodeName && (unschedulable || ready !== 'ready') && !isMarked(marks)
  // A workload without data can simply want more pods than the cluster has room for.
  const mayBePending = !hasData(id, pod) && !nodes.some(isAway)
  const isExcused = (other: PodRecord): boolean => goesWithIt(other) || (mayBePending && isUnschedulable(other))
  // A StatefulSet creates no pod behind a Pending one.
  const owesNewPods = hasData(id, pod) && !pods.some((other) => other.nodeName === null && isExcused(other))
  return [...oldGaps, ...gaps].filter((gap) => (gap.pod ? !isExcused(gap.pod) : owesNewPods)).slice(0, wanted - ready)
}

/** True if this member needs only time, or its unseal. */
export function isOnItsWay({ pod }: Gap, { around }: Count): boolean {
  if (pod === null || isUnschedulable(pod) || isOnDeadNode(pod, around)) return false
  const isSlow = !pod.hasFailed && mayBeSlow(pod, around) && failingSeconds(pod) < around.timeoutSeconds
  return isStarting(pod, around) || isSlow || awaitsUnseal(pod)
}

/** Returns why the working members must stay, or null if the limit allows one more beside `missing`. */
export function whyMembersStay(count: Count, missing: readonly Gap[], { limit, drain }: StoreFacts): KeptPod | null {
  const [first] = missing
  if (first === undefined || missing.length < limit.atOnce(count.wanted)) return null
  return {
    code: 'memberMissing',
    why: `${count.id} can spare no further pod: ${sayGaps(count, missing)}`,
    remedies: [repairOf(first.pod, count), ...waysPast(count, drain)],
  }
}

/** `noderoll drain` has no option for `workloads.skip`. */
function waysPast(count: Count, drain: NodeDrain | undefined): Remedy[] {
  const [skip, name] = [skipRemedies([count], 'to go on without that pod'), withoutKind(count.id)]
  if (drain === undefined || skip.length === 0) return skip
  const text = `to go on without that pod, use drainNodes.ignore ${name}`
  const spec = { drainNodes: { ignore: [name] } }
  return [risky('relax', { text, spec, risk: `${name} can go down, and lose writes` })]
}

function hasData(id: WorkloadId, { claims }: PodRecord): boolean {
  return partsOf(id).kind === 'StatefulSet' || (isOfOperator(id) && claims.length > 0)
}
