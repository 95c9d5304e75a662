import { isSealed, podName } from '../model/pods.js'
import { counted } from '../text/lists.js'
import type { Count } from '../workloads/count.js'
import type { Limit } from '../workloads/limit.js'
import { sayUnready } from '../workloads/workload.js'
import { type KeptPod, unseal } from './no-comeback.js'
/** A budget takes a sealed pod for healthy if its probe passes. Returns why noderoll keeps that budget itself, or null. */
export function whyUnsealedStay({ pods, available }: Count, { budget }: Limit): KeptPod | null {
  const sealed = pods.filter((pod) => pod.ready && !pod.terminating && isSealed(pod))
  const [first] = sealed
  if (first === undefined || budget === undefined) return null
  const lost = pods.length - available.length
  if (budget.expectedPods - lost > budget.desiredHealthy) return null
  return {
    code: 'sealedPod',
    why: `budget ${podName(budget)} needs ${counted(budget.desiredHealthy, 'working pod')}, and ${sayUnready(first)}`,
    remedies: [unseal(sealed)],
  }
}
