import type { Pod } from '../kinds/pod.ts'
import type { Workload } from '../kinds/workload.ts'

export interface Availability {
  readonly available: number
  /** The time until one more pod is available. Undefined if all are. */
  readonly nextMs: number | undefined
}

/** Counts the pods that have been Ready for `minReadySeconds` (`IsPodAvailable` in Kubernetes' pkg/api/v1/pod/util.go). */
export function availabilityOf({ spec: { minReadySeconds = 0 } }: Workload, ready: readonly Pod[]): Availability {
  if (minReadySeconds === 0) return { available: ready.length, nextMs: undefined }
  const leftMs = ready.map(({ status }) => {
    const since = status.conditions?.find(({ type }) => type === 'Ready')?.lastTransitionTime ?? ''
    return Date.parse(since) + minReadySeconds * 1000 - Date.now()
  })
  const waiting = leftMs.filter((ms) => ms > 0)
  return {
    available: leftMs.filter((ms) => ms <= 0).length,
    nextMs: waiting.length === 0 ? undefined : Math.min(...waiting),
  }
}
