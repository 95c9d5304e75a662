import type { PodRecord } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import { withoutKind } from '../model/workload-state.ts'
import { workloadOf } from '../workloads/workload.ts'

export const RECREATE = 'own state (strategy Recreate)'

/** A pod that must run alone moves as the only writer of a volume does: it ends before its successor starts. */
export function withRunOnce(pod: PodRecord, { runOnce }: Pick<DrainPolicy, 'runOnce'>): PodRecord {
  if (pod.writesTo !== undefined) return pod
  if (runOnce?.includes(withoutKind(workloadOf(pod) ?? ''))) return { ...pod, writesTo: 'own state (drain.runOnce)' }
  return pod.runsAlone ? { ...pod, writesTo: RECREATE } : pod
}
