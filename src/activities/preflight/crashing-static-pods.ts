import { laterCrashes, sayLaterFault, watchedNodes } from '../../core/change/later-faults.ts'
import type { Change } from '../../core/model/change.ts'
import type { Member } from '../../core/model/member.ts'
import type { RolloutSpec } from '../../core/model/spec.ts'
import { isDemanded } from '../../core/offer/faults.ts'
import { timingOf } from '../../core/workloads/pod-health.ts'
import { workloadPolicy } from '../../core/workloads/workload.ts'
import type { Step } from '../run/define-step.ts'

/** Each node would pay for the proof of a long run. So only runs of this many proof times count before the last check. */
const LONGEST_RUN = 2

/** Returns the crashes of static pods on changed nodes that keep the next node from starting. */
export async function whyStaticPodsHold(
  { connections, attempt }: Step,
  spec: RolloutSpec,
  { changes, members }: { readonly changes: readonly Change[]; readonly members: readonly Member[] },
): Promise<string[]> {
  const watched = watchedNodes(changes, members).filter(({ offer }) => offer.staticPods?.length)
  if (watched.length === 0) return []
  const pods = (await connections.cluster.allPods('recent', attempt.signal)).where(({ mirror }) => mirror)
  const timing = timingOf({
    timeoutSeconds: Math.min(workloadPolicy(spec).timeoutSeconds, spec.limits.preflightSeconds),
  })
  const watch = { ...timing, startSeconds: LONGEST_RUN * timing.proofSeconds, nowMs: Date.now() }
  return watched.flatMap((one) =>
    laterCrashes(changes, one, pods, watch)
      .filter((fault) => isDemanded(fault, spec.limits))
      .map((fault) => sayLaterFault(one.node, fault)),
  )
}
