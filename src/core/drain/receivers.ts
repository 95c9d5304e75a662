import type { Change } from '../model/change.ts'
import type { PooledMachine } from '../model/member.ts'
import type { NodeRecord } from '../model/node.ts'
import { isCreatedSince } from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { isDaemonSet } from '../workloads/workload.ts'

/** Returns the nodes without a role that have got a moved pod. */
export function receiversOf(
  changes: readonly Change[],
  nodes: readonly NodeRecord[],
  members: readonly PooledMachine[],
  pods: PodLookup,
  nowMs: number,
): NodeRecord[] {
  const successors = changes
    .flatMap(({ workloads }) => workloads)
    .flatMap(({ id, atMs }) => (isDaemonSet(id) ? [] : pods.of(id).filter((pod) => isCreatedSince(pod, atMs, nowMs))))
  // A pod that has moved back is still evidence.
  const noted = changes.flatMap(({ failedPods = [] }) => failedPods.map(({ node }) => node))
  const names = new Set([...successors.map(({ nodeName }) => nodeName), ...noted])
  for (const { node } of members) names.delete(node?.name ?? null)
  return nodes.filter(({ name }) => names.has(name))
}
