import type { PodRecord } from '../model/pods.ts'
import type { Past } from './past.ts'
import { isAvailable, isCreatedSince } from './pod-health.ts'
import { isOnUnchanged, type Surroundings } from './surroundings.ts'
import { missingPods } from './workload.ts'

/** True if the broken pods have become Ready since an eviction. The numbers alone miss that while a moved pod fails. */
export function hasOldDamageHealed(
  { before, evicted }: Past,
  pods: readonly PodRecord[],
  around: Surroundings,
): boolean {
  // The only working pod may be a leader, or hold a lock or a disk. Its successor then takes the place of the standby.
  if (evicted === undefined || typeof before !== 'object' || before.ready <= 1) return false

  const stayed = pods.filter((pod) => isOnUnchanged(pod, around) && !isCreatedSince(pod, evicted.atMs, around.nowMs))
  const sinceSeconds = (around.nowMs - evicted.atMs) / 1000
  const healed = stayed.filter(({ readySeconds = Infinity }) => readySeconds <= sinceSeconds)
  return healed.length >= missingPods(before) && stayed.every((pod) => isAvailable(pod, around))
}
