import type { PodRecord } from '../model/pods.ts'
import type { Past } from './past.ts'
import { isCreatedSince, ROUNDING_SECONDS } from './pod-health.ts'
import { isOnUnchanged, type Surroundings } from './surroundings.ts'
import { isFinished, missingPods } from './workload.ts'

/** True if the broken pods have become Ready around an eviction. The numbers alone miss that while a moved pod fails. */
export function hasOldDamageHealed(
  { past, pods }: { readonly past: Past; readonly pods: readonly PodRecord[] },
  around: Surroundings,
  works: (pod: PodRecord) => boolean,
): boolean {
  const [{ before, evicted, sinceMs }, { nowMs, proofSeconds }] = [past, around]
  // The only working pod may be a leader, or hold a lock or a disk. Its successor then takes the place of the standby.
  if (evicted === undefined || typeof before !== 'object' || before.ready <= 1) return false

  // A pod that healed earlier was proven before the eviction, so the baseline knows of it. A retry has a newer baseline.
  const firstMs = Math.min(sinceMs, evicted.atMs)
  const recentSeconds = Math.min((nowMs - firstMs) / 1000, (nowMs - evicted.atMs) / 1000 + 2 * proofSeconds)
  const stayed = pods.filter((pod) => !pod.terminating && !isFinished(pod) && !isCreatedSince(pod, firstMs, nowMs))
  const healed = stayed
    .filter((pod) => isOnUnchanged(pod, around))
    .filter(({ readySeconds = Infinity }) => readySeconds <= recentSeconds + ROUNDING_SECONDS)
  return healed.length >= missingPods(before) && stayed.every(works)
}
