import { isDetached } from '../drain/detached.ts'
import { podVerdict } from '../drain/filters.ts'
import { impact } from '../findings/effects.ts'
import type { Finding } from '../findings/finding.ts'
import { withSummary } from '../findings/summaries.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import { isFinished } from '../workloads/workload.ts'

/** Many people add `--force` by habit, so the plan names each pod that it costs. */
export function forcedPods(pods: readonly PodRecord[], policy: DrainPolicy): Finding[] {
  return pods.flatMap((pod) => {
    const isBare = pod.controller === null && !isDetached(pod) && !isFinished(pod)
    if (!isBare || podVerdict(pod, policy, { daemonSets: new Set(), silentSeconds: 0 }).kind !== 'evict') return []
    const finding = impact('podDeleted', podName(pod), `pod ${podName(pod)} has no controller, so it will not return`)
    return withSummary(finding, 'deleted, and no controller creates them again')
  })
}
