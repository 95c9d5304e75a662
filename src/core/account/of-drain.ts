import { rolesOf } from '../cluster/drain-roles.ts'
import { compareNames } from '../cluster/order.ts'
import { type Change, union } from '../model/change.ts'
import { drainMarkOf } from '../model/drain-mark.ts'
import { keyOf } from '../model/machine-key.ts'
import type { PooledMachine } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import type { DrainAccount, FailingPod } from '../model/node-drain.ts'
import type { SomeNodes } from '../model/nodes-so-far.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { bounded, sayNames } from '../text/lists.ts'
import { healthOf, isUnschedulable, type Timing } from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { belongsToNode } from '../workloads/room.ts'
import { byWorkload, isDaemonSet, isFinished } from '../workloads/workload.ts'

/** Returns why a drain is not done, although it has passed its last check. */
export function lacksOfDrain({ touched, failure }: Change, members: readonly PooledMachine[]): string[] {
  const isOpen = ({ name, unschedulable }: NodeRecord): boolean => !unschedulable || !touched.includes(keyOf(name))
  const open = sayNames(rolesOf(members).sources.flatMap((node) => (isOpen(node) ? node.name : [])))
  return [
    ...(failure === null ? [] : [failure.message]),
    ...(open === '' ? [] : [`${open} can have pods, because another client has uncordoned or added it`]),
  ]
}

/** Returns the workloads that a stopped drain of the same nodes has left failing. */
export function leftFailing(earlier: DrainAccount | null | undefined, sources: readonly NodeRecord[]): WorkloadId[] {
  const isRetry = sources.some(({ name }) => earlier?.nodes.names.includes(name))
  return isRetry ? union(earlier?.failing?.map(({ workload }) => workload) ?? []) : []
}

/** Returns the workloads that have waited for the nodes of the last drain, once those are back. A drain of the same may repair them. */
export function owedByLastDrain(
  last: DrainAccount | null | undefined,
  nodes: readonly NodeRecord[],
  sources: readonly NodeRecord[],
): readonly WorkloadId[] {
  const own = nodes.filter(({ name }) => last?.nodes.names.includes(name))
  return own.length > 0 && own.every((node) => !node.unschedulable && !sources.includes(node))
    ? (last?.waiting ?? [])
    : []
}

export function failingAmong(ids: readonly WorkloadId[], pods: PodLookup, timing: Timing): readonly FailingPod[] {
  const fails = (pod: PodRecord): boolean =>
    pod.nodeName !== null && !pod.terminating && !belongsToNode(pod) && healthOf(pod, timing) === 'failing'
  return bounded(
    ids.flatMap((workload) => pods.of(workload).flatMap((pod) => (fails(pod) ? { workload, pod: podName(pod) } : []))),
  )
}

/** `members` are from after the final cleanup. */
export function accountOfDrain(
  { drain = {}, touched, workloads, again }: Change,
  members: readonly PooledMachine[],
  pods: PodLookup | null,
  policy: DrainPolicy | undefined,
): DrainAccount {
  const { sources, targets } = rolesOf(members)
  const { selector, to } = drain
  const moved = workloads.flatMap(({ id }) => (isDaemonSet(id) ? [] : id))
  const areProtected = sources.some(drainMarkOf)
  // A maintenance has returned its nodes if pods had to move back.
  const emptied = sources.filter(({ name, unschedulable }) => touched.includes(keyOf(name)) && (to || unschedulable))
  const staying = emptied
    .flatMap(({ name, unschedulable }) => (unschedulable && pods?.on(name)) || [])
    .filter((pod) => !belongsToNode(pod) && !isFinished(pod))
  const known = new Set([null, ...[...sources, ...targets].map(({ name }) => name)])
  const elsewhere = to ? moved.filter((id) => pods?.of(id).some(({ nodeName }) => !known.has(nodeName))) : []
  const waiting = moved.filter((id) => pods?.of(id).some(isUnschedulable))
  const stayed = new Set([...waiting, ...byWorkload(staying).keys()])
  const arrived = moved.filter((id) => !stayed.has(id))
  return {
    ...(selector && { selector }),
    ...(to && { to }),
    nodes: some(sources),
    emptied: some(emptied),
    cordoned: some(sources.filter(({ unschedulable }) => unschedulable)),
    areProtected,
    movedWorkloads: moved.length,
    ...(arrived.length > 0 && { moved: bounded(arrived) }),
    waiting: bounded(waiting),
    ...(staying.length > 0 && { staying: bounded(staying.map(podName)) }),
    ...(elsewhere.length > 0 && { elsewhere: bounded(elsewhere) }),
    ...(again && { command: ['noderoll', ...again] }),
    ...(to && areProtected && { wayBack: wayBack(to, policy) }),
  }
}

/** It needs the options that the moved pods have needed. */
function wayBack(to: string, policy: DrainPolicy | undefined): string[] {
  return [
    ...['noderoll', 'drain', '-l', to],
    ...(policy?.emptyDir === 'delete' ? ['--delete-emptydir-data'] : []),
    ...(policy?.mayLoseData ?? []).flatMap((name) => ['--accept-data-loss', name]),
    ...(policy?.runOnce ?? []).flatMap((name) => ['--run-once', name]),
  ]
}

function some(nodes: readonly NodeRecord[]): SomeNodes {
  return { count: nodes.length, names: bounded(nodes.map(({ name }) => name).sort(compareNames)) }
}
