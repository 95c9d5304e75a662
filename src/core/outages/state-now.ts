import { workingAtBaseline } from '../drain/last-pod.js'
import type { Aftermath } from '../model/applications.js'
import type { Baseline } from '../model/baseline.js'
import { union } from '../model/change.js'
import type { NodeRecord } from '../model/node.js'
import type { WorkloadId } from '../model/workload-state.js'
import { bounded } from '../text/lists.js'
import { isServing } from '../workloads/pod-health.js'
import type { PodLookup } from '../workloads/pod-lookup.js'
import type { DownSpan } from './outage-log.js'

/** Adds to the failed workloads that are down each other one that worked before the change, and has no Ready pod. */
export function stateNow(
  spans: readonly DownSpan[],
  failed: readonly WorkloadId[],
  earlierOutages: readonly WorkloadId[],
  baseline: Baseline | null,
): Pick<Aftermath, 'down' | 'others'> {
  const open = spans.flatMap(({ id, isOpen }) => (isOpen ? id : []))
  // An acceptance makes an outage a part of the baseline.
  const lost = open.filter((id) => workingAtBaseline(id, baseline) > 0 || earlierOutages.includes(id))
  const down = union(failed, lost)
  const others = open.every((id) => down.includes(id)) ? 'up' : 'downBefore'
  return { ...(down.length > 0 && { down: bounded(down) }), others }
}

/** A pod stays Ready, and in its Service, even if its node cannot reach the others. */
export function doubtedAmong(nodes: readonly NodeRecord[], pods: PodLookup): string[] {
  return nodes
    .filter(({ name, ready, marks }) => marks.failure && ready === 'ready' && pods.on(name).some(isServing))
    .map(({ name }) => name)
}
