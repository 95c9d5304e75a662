import type { PodRecord } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import { withoutKind } from '../model/workload-state.ts'
import { workloadOf } from '../workloads/workload.ts'

/** A pod that must run alone moves as the only writer of a volume does: it ends before its successor starts. */
export function withRunOnce(
  pod: PodRecord,
  { runOnce, isUnavoidable }: Pick<DrainPolicy, 'runOnce' | 'isUnavoidable'>,
): PodRecord {
  if (pod.writesTo !== undefined) return pod
  if (runOnce?.includes(withoutKind(workloadOf(pod) ?? ''))) return { ...pod, writesTo: 'own state (drain.runOnce)' }
  return pod.runsAlone && !isUnavoidable ? { ...pod, writesTo: 'own state (strategy Recreate)', mayOverlap: true } : pod
}
