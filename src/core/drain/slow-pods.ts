import { type Remedy, risky } from '../findings/remedy.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import { sayNames } from '../text/lists.ts'
import { isAwaitedJob, mustFinish, selectsPod } from './filters.ts'
import { givingUp, nameOfRuns } from './loss-names.ts'

const MORE_TIME_SECONDS = 3_600

export function graceSecondsOf(pod: PodRecord, policy: DrainPolicy): number {
  return policy.gracePeriodSeconds ?? pod.graceSeconds ?? 0
}

/** The pod may go last, so the rest of the drain keeps its time. */
export function timeForGrace(pod: PodRecord, policy: DrainPolicy): Remedy {
  const seconds = graceSecondsOf(pod, policy)
  const timeout = `${Math.ceil(policy.timeoutSeconds + seconds)}s`
  return {
    kind: 'wait',
    text: `increase drain.timeout to ${timeout} for the grace period of pod ${podName(pod)} (${seconds} s)`,
    spec: { drain: { timeout } },
    isCure: true,
  }
}

/** Returns the remedies for the pods that have not ended in time. */
export function forEndingPods(pods: readonly PodRecord[], policy: DrainPolicy): Remedy[] {
  const [slowest] = pods
    .filter((pod) => pod.overdueSeconds === 0 && graceSecondsOf(pod, policy) > 0)
    .sort((a, b) => graceSecondsOf(b, policy) - graceSecondsOf(a, policy))
  const waitsForEnd = (pod: PodRecord): boolean =>
    isAwaitedJob(pod, policy) || mustFinish(pod, policy) || policy.waitCompleted.some((one) => selectsPod(one, pod))
  const jobs = pods.filter((pod) => !pod.terminating && waitsForEnd(pod))
  const timeout = `${Math.max(MORE_TIME_SECONDS, Math.ceil(2 * policy.timeoutSeconds))}s`
  const lastRuns = jobs.filter((pod) => mustFinish(pod, policy) || isAwaitedJob(pod, policy)).map(nameOfRuns)
  const forJobs: (Remedy | false)[] = [
    {
      kind: 'wait',
      text: `increase drain.timeout to ${timeout}, so that pod ${sayNames(jobs.map(podName), 3)} can finish`,
      spec: { drain: { timeout } },
      isCure: true,
    },
    lastRuns.length > 0 && {
      ...givingUp(lastRuns, policy, 'that work is lost'),
      // No time is enough for an idle runner.
      ...(lastRuns.some((name) => name.endsWith('*')) && { isCure: true }),
    },
  ]
  return [
    ...forOverduePods(pods, policy),
    ...(slowest ? [timeForGrace(slowest, policy)] : []),
    ...(jobs.length > 0 ? forJobs.filter((one) => one !== false) : []),
  ]
}

function forOverduePods(pods: readonly PodRecord[], { timeoutSeconds }: DrainPolicy): Remedy[] {
  const seconds = Math.ceil(timeoutSeconds / 3)
  const overdue = pods.filter(({ overdueSeconds }) => (overdueSeconds ?? 0) > seconds).map(podName)
  if (overdue.length === 0) return []
  return [
    { kind: 'repair', text: `check the kubelet and the finalizers of pod ${sayNames(overdue, 3)}` },
    risky('relax', {
      text: `set drain.skipWaitForDelete to ${seconds}s`,
      spec: { drain: { skipWaitForDelete: `${seconds}s` } },
      risk: 'such pods stop with their machine, without a clean shutdown',
    }),
  ]
}
