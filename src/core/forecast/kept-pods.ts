import { hasOnePodLeft } from '../drain/last-pod.ts'
import { type KeptPod, whyNoComeback } from '../drain/no-comeback.ts'
import { type Finding, failingAt, warning, withRemedies } from '../findings/finding.ts'
import type { Baseline } from '../model/baseline.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import type { Count } from '../workloads/count.ts'
import { hasStuckUpdate } from '../workloads/judgement.ts'
import { healthOf, isServing } from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { isOnDeadNode, type Surroundings } from '../workloads/surroundings.ts'
import { byWorkload, partsOf } from '../workloads/workload.ts'

/** Returns the workloads whose pods may not return as they are. `refused` get no new pods. */
export function mayKeepPods(
  drained: readonly PodRecord[],
  pods: PodLookup,
  refused: ReadonlySet<WorkloadId>,
  around: Surroundings,
  baseline: Baseline | null = null,
): WorkloadId[] {
  const isBroken = (pod: PodRecord): boolean => healthOf(pod, around) === 'failing' || isOnDeadNode(pod, around)
  return [...byWorkload(drained.filter(isServing)).keys()].filter(
    (id) =>
      refused.has(id) ||
      hasOnePodLeft(id, pods, baseline, around) ||
      (['StatefulSet', 'DaemonSet'].includes(partsOf(id).kind) && pods.of(id).some(isBroken)),
  )
}

/** `drained` has the pods of this workload on the nodes that the plan drains. `asLast`: why its last working pods stay. */
export function keptPodFindings(count: Count, drained: readonly PodRecord[], asLast: KeptPod | null = null): Finding[] {
  const { id, available, oldGaps } = count
  if (hasStuckUpdate(count, oldGaps)) {
    const reason = `the update of ${id} is stuck, and each node that restarts gets the failing version`
    return [warning('updateStuck', id, reason, 'Fix that update, or roll it back')]
  }
  for (const pod of drained.filter((one) => available.includes(one))) {
    const found = whyNoComeback(pod, count) ?? asLast
    if (found === null) continue
    const until = found.code === 'lastWorkingPod' ? ' until a second one works' : ''
    const reason = `the drain of ${pod.nodeName} will keep pod ${podName(pod)}${until}, because ${found.why}`
    const finding = withRemedies(warning(found.code, id, reason), found.remedies)
    const mayHealWithItsNode = found.code === 'earlierPodBroken' || found === asLast
    return [mayHealWithItsNode ? finding : failingAt('drain', finding)]
  }
  return []
}
