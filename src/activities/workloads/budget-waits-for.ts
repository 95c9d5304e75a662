import type { PodRecord } from '../../core/pods.js'
import { isFinished, sayUnready } from '../../core/workloads/workload.js'
import type { Step } from '../run/define-step.js'
import { MOST_PODS_OF_WORKLOAD } from './workload-reader.js'

const MOST_NAMED = 3

/** Describes the pods that keep these disruption budgets (`namespace/name`) from allowing an eviction. */
export async function budgetsWaitFor(
  { connections: { cluster }, attempt }: Step,
  budgets: readonly string[],
): Promise<string[]> {
  const reasons: string[] = []
  for (const budget of [...new Set(budgets)].slice(0, MOST_NAMED)) {
    const [namespace = '', name] = budget.split('/')
    const selector = (await cluster.budgets(namespace, attempt.signal)).find((one) => one.name === name)?.selector
    if (!selector) continue
    const unready: string[] = []
    const see = (pod: PodRecord) => {
      if (!pod.ready && !pod.terminating && !isFinished(pod) && unready.length < MOST_NAMED)
        unready.push(sayUnready(pod))
    }
    await cluster.searchPods({ namespace, selector, mostPods: MOST_PODS_OF_WORKLOAD }, see, attempt.signal)
    if (unready.length > 0) reasons.push(`budget ${budget} waits because ${unready.join(', and ')}`)
  }
  return reasons
}
