import { drainedNodes } from '../../core/choice/plan.ts'
import { selectsPod } from '../../core/drain/filters.ts'
import { whyLastPodStays, workingAtBaseline } from '../../core/drain/last-pod.ts'
import { whyUnsealedStay } from '../../core/drain/sealed-pods.ts'
import type { Finding } from '../../core/findings/finding.ts'
import { keptPodFindings, mayKeepPods } from '../../core/forecast/kept-pods.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { isWatched } from '../../core/offer/offer-of-node.ts'
import { baselineOf, hasRested } from '../../core/workloads/baseline.ts'
import { countOf } from '../../core/workloads/count.ts'
import { limitOf } from '../../core/workloads/limit.ts'
import { WHOLE } from '../../core/workloads/past.ts'
import { timingOf } from '../../core/workloads/pod-health.ts'
import { surroundingsOf } from '../../core/workloads/surroundings.ts'
import { workloadOf, workloadPolicy } from '../../core/workloads/workload.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { READS_AT_ONCE, WorkloadReader } from '../workloads/workload-reader.ts'
import type { PlanInput } from './check-input.ts'

/** Finds the pods that a drain will keep, because they would not come back as they are, or are the last working ones. */
export async function keptPodsInPlan({
  step,
  spec,
  facts,
  plan,
  workloads,
  readBudgets,
}: PlanInput): Promise<Finding[]> {
  const [policy, reader, names] = [workloadPolicy(spec), new WorkloadReader(step), new Set(drainedNodes(plan.groups))]
  const isSkipped = (pod: PodRecord): boolean => spec.drain.skip.some((selector) => selectsPod(selector, pod))
  const drained = workloads.disturbed.filter(
    (pod) => names.has(pod.nodeName ?? '') && isWatched(pod, policy) && !isSkipped(pod),
  )
  const around = surroundingsOf(facts.nodes, timingOf(policy), reader.nowMs)
  const getsNewBaseline = hasRested(facts.changes, facts.members, facts.nowMs)
  const baseline = spec.job?.undo || getsNewBaseline ? null : baselineOf(facts.record.value, facts.changes)
  const ids = mayKeepPods(drained, workloads.pods, workloads.refused, around, baseline)
  const guards = { budgets: ids.length === 0 ? [] : await readBudgets(), workloads: policy }
  const found = await inParallel(ids, READS_AT_ONCE, async (id) => {
    const workload = await reader.workload(id)
    if (workload === null) return []
    const count = countOf({ id, workload, pods: workloads.pods.of(id), past: { ...WHOLE, before: 'asItIs' } }, around)
    const own = drained.filter((pod) => workloadOf(pod) === id)
    const isLast = count.ready === 1 && !own.some(({ uid }) => workloads.moved.has(uid))
    const limit = limitOf(count.pods, guards)
    const asLast = isLast ? whyLastPodStays(count, limit, workingAtBaseline(id, baseline)) : null
    return keptPodFindings(count, own, asLast ?? whyUnsealedStay(count, limit))
  })
  return found.flat()
}
