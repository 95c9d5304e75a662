import type { NodeRecord } from '../../core/model/node.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import type { Timing } from '../../core/workloads/pod-health.ts'
import type { PodLookup } from '../../core/workloads/pod-lookup.ts'
import { byWorkload } from '../../core/workloads/workload.ts'

/** The nodes of a drain share the limit of each workload. So the last one can wait long, although nothing is stuck. */
export class SharedTurns {
  /** For each workload with a pod that must still leave this node: its pods on cordoned nodes. */
  #left = new Map<WorkloadId, { readonly count: number; readonly movesUntilMs: number }>()

  /** True if such a workload has recently had its turn on another node. */
  get areAdvancing(): boolean {
    return [...this.#left.values()].some(({ movesUntilMs }) => Date.now() < movesUntilMs)
  }

  note(waiting: readonly PodRecord[], nodes: readonly NodeRecord[], pods: PodLookup, timing: Timing): void {
    const cordoned = new Set(nodes.flatMap(({ name, unschedulable }) => (unschedulable ? name : [])))
    const now = [...byWorkload(waiting).keys()].map((id) => {
      const count = pods
        .of(id)
        .filter(({ nodeName, terminating }) => !terminating && cordoned.has(nodeName ?? '')).length
      const before = this.#left.get(id) ?? { count, movesUntilMs: 0 }
      return [
        id,
        count < before.count ? { count, movesUntilMs: Date.now() + timing.timeoutSeconds * 1000 } : before,
      ] as const
    })
    this.#left = new Map(now)
  }
}
