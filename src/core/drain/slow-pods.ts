import { type Remedy, risky } from '../findings/remedy.js'
import { type PodRecord, podName } from '../model/pods.js'
import type { DrainPolicy } from '../model/spec.js'
import { sayNames } from '../text/lists.js'
import { isAwaitedJob } from './filters.js'

export function graceSecondsOf(pod: PodRecord, policy: DrainPolicy): number {
  return policy.gracePeriodSeconds ?? pod.graceSeconds ?? 0
}

/** The pod may go last, so the rest of the drain keeps its time. */
export function timeForGrace(pod: PodRecord, policy: DrainPolicy): Remedy {
  const seconds = graceSecondsOf(pod, policy)
  const timeout = `${Math.ceil(policy.timeoutSeconds + seconds)}s`
  return {
    kind: 'wait',
    text: `increase drain.timeout to ${timeout} for the grace period of pod ${podName(pod)} (${seconds} s), and batchTimeout if it is set`,
    spec: { drain: { timeout } },
  }
}

/** Returns the remedies for the pods that have not ended in time. */
export function forEndingPods(pods: readonly PodRecord[], policy: DrainPolicy): Remedy[] {
  const [slowest] = pods
    .filter((pod) => pod.overdueSeconds === 0 && graceSecondsOf(pod, policy) > 0)
    .sort((a, b) => graceSecondsOf(b, policy) - graceSecondsOf(a, policy))
  const jobs = pods.filter((pod) => !pod.terminating && isAwaitedJob(pod, policy)).map(podName)
  const forJobs: Remedy[] = [
    { kind: 'wait', text: `increase drain.timeout, or wait until pod ${sayNames(jobs, 3)} has finished` },
    risky('relax', {
      text: 'set drain.barePods to evict',
      spec: { drain: { barePods: 'evict' } },
      risk: 'all pods without a controller lose their work and their local data',
    }),
  ]
  return [
    ...forOverduePods(pods, policy),
    ...(slowest ? [timeForGrace(slowest, policy)] : []),
    ...(jobs.length > 0 ? forJobs : []),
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
