import type { PodRecord } from '../model/pods.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import type { Count } from '../workloads/count.ts'
import { isUnschedulable } from '../workloads/pod-health.ts'
import { byWorkload } from '../workloads/workload.ts'

/** The workloads that need not run elsewhere before the deletion of a drained machine. */
export interface Exempt {
  /** No other node can run their pods. */
  readonly tied: readonly WorkloadId[]
  /** They had no Ready pod on the machine. */
  readonly unready: readonly WorkloadId[]
}

export function exemptOf(pods: readonly PodRecord[], isTied: (pod: PodRecord) => boolean): Exempt {
  const groups = [...byWorkload(pods)]
  const whose = (holds: (pod: PodRecord) => boolean): WorkloadId[] =>
    groups.flatMap(([id, own]) => (own.every(holds) ? [id] : []))
  // An earlier attempt of the drain may have evicted a terminating pod while it was Ready.
  return { tied: whose(isTied), unready: whose(({ ready, terminating }) => !ready && !terminating) }
}

/** True if all missing pods have started. They may only lack a workload that is down until the drained node is changed. */
export function mayLackOthers({ gaps }: Pick<Count, 'gaps'>): boolean {
  const pods = gaps.flatMap(({ pod, cause }) => (pod && cause !== 'needsNode' ? pod : []))
  return pods.length > 0 && pods.every(({ hasStarted }) => hasStarted)
}

/** Returns the workloads for which the old machine must stay. It may be the only one that can run them. */
export function needingMachine<C extends Pick<Count, 'id' | 'ready' | 'gaps'>>(
  evicted: readonly C[],
  tied: readonly WorkloadId[],
  hasSpare: boolean,
): C[] {
  // Without a spare, the room comes with the replacement. A StatefulSet waits for the end of a terminating pod.
  const waitsForDeletion = (pod: PodRecord): boolean =>
    (pod.overdueSeconds ?? 0) > 0 || (!hasSpare && isUnschedulable(pod))
  const down = evicted.filter(({ ready, gaps }) => ready === 0 && gaps.some(({ cause }) => cause !== 'optional'))
  const others = down.filter(
    ({ id, gaps }) => !tied.includes(id) && !gaps.some(({ pod }) => pod && waitsForDeletion(pod)),
  )
  return others.length === down.length ? others : others.filter((one) => !mayLackOthers(one))
}
