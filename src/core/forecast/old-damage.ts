import { attention, type Finding } from '../findings/finding.ts'
import type { Change } from '../model/change.ts'
import type { Member } from '../model/member.ts'
import type { PodRecord } from '../model/pods.ts'
import { ownNameOf } from '../offer/offer-of-node.ts'
import { counted, sayNames } from '../text/lists.ts'
import { isAvailable, type Timing } from '../workloads/pod-health.ts'
import { isFinished, missingPods, workloadOf } from '../workloads/workload.ts'

/** Names the workloads and static pods that already fail on the nodes of a plan. */
export function oldDamage(
  pods: readonly PodRecord[],
  { members, changes }: { readonly members: readonly Member[]; readonly changes: readonly Change[] },
  timing: Timing,
): Finding[] {
  const untouched = new Set(members.flatMap(({ node, reach }) => (node?.ready === 'ready' && !reach ? node.name : [])))
  // An open change may be the cause of what was whole before it.
  const wereWhole = new Set(
    changes.flatMap(({ workloads }) => workloads.filter((one) => missingPods(one) === 0)).map(({ id }) => id),
  )
  const owners = pods
    .filter(
      (pod) => !isAvailable(pod, timing) && !pod.terminating && !isFinished(pod) && untouched.has(pod.nodeName ?? ''),
    )
    .flatMap((pod) => (pod.mirror ? `static pod ${ownNameOf(pod)}` : (workloadOf(pod) ?? [])))
    .filter((id) => !wereWhole.has(id))
  if (owners.length === 0) return []
  const names = sayNames([...new Set(owners)])
  const reason = `not Ready before the start: ${counted(owners.length, 'pod')} of ${names}. noderoll does not wait for such pods, and cannot tell if this job harms them`
  return [attention('oldDamage', names, reason)]
}
