import { attention, type Finding } from '../findings/finding.ts'
import type { WorkloadPolicy } from '../model/spec.ts'
import { timingOf } from '../workloads/pod-health.ts'
import { DEFAULT_POLICY } from '../workloads/workload.ts'

/** A user who lowers `workloads.timeout` wants an earlier failure. But all times of the checks are shares of it. */
export function shortTimeout(policy: WorkloadPolicy): Finding[] {
  const [own, usual] = [timingOf(policy), timingOf(DEFAULT_POLICY)]
  if (policy.recovery === 'ignore' || own.timeoutSeconds >= usual.timeoutSeconds) return []
  return [
    attention(
      'shortWorkloadTimeout',
      'workloads.timeout',
      `the short workloads.timeout weakens the checks: noderoll watches new pods for ${own.proofSeconds} s instead of ${usual.proofSeconds} s, and waits less for a replica that is recovering`,
      `To catch more crashes, remove it, or set at least ${usual.timeoutSeconds / 60}m`,
    ),
  ]
}
