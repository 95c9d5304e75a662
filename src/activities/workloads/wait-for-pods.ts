import { timingOf } from '../../core/workloads/pod-health.ts'
import type { CheckedSpec } from '../../core/workloads/scope.ts'
import { workloadPolicy } from '../../core/workloads/workload.ts'
import type { Step } from '../run/define-step.ts'
import { type Seen, waitFor } from '../run/wait.ts'

const LOOKS_PER_PROOF = 15
const LEAST_PAUSE_SECONDS = 0.2
const LONGEST_PAUSE_SECONDS = 2

/** Repeats a look at the workloads after each change of a pod. The look keeps its own time limit. */
export function waitForPods<T>(step: Step, spec: CheckedSpec, look: () => Promise<Seen<T>>): Promise<T> {
  const pause = timingOf(workloadPolicy(spec)).proofSeconds / LOOKS_PER_PROOF
  const slowestSeconds = Math.min(LONGEST_PAUSE_SECONDS, Math.max(LEAST_PAUSE_SECONDS, pause))
  return waitFor(step.attempt, {
    look,
    watch: (wake) => [step.connections.cluster.watchAllPods(wake)],
    limit: null,
    slowestSeconds,
    leastSeconds: slowestSeconds / 2,
  })
}
