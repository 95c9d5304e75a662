import type { WaitingBudget } from '../../core/drain/drain-advice.js'
import type { PodRecord } from '../../core/model/pods.js'
import { isFinished } from '../../core/workloads/workload.js'
import type { Step } from '../run/define-step.js'
import { MOST_PODS_OF_WORKLOAD } from './workload-reader.js'

const MOST_NAMED = 3

/** Reads these disruption budgets (`namespace/name`), with the pods that keep them from allowing an eviction. */
export async function budgetsWaitFor(
  { connections: { cluster }, attempt }: Step,
  budgets: readonly string[],
): Promise<WaitingBudget[]> {
  const found: WaitingBudget[] = []
  for (const full of [...new Set(budgets)].slice(0, MOST_NAMED)) {
    const [namespace = '', name] = full.split('/')
    const budget = (await cluster.budgets(namespace, attempt.signal)).find((one) => one.name === name)
    if (!budget?.selector) continue
    const unready: PodRecord[] = []
    const see = (pod: PodRecord) => {
      if (!pod.ready && !pod.terminating && !isFinished(pod)) unready.push(pod)
    }
    await cluster.searchPods(
      { namespace, selector: budget.selector, mostPods: MOST_PODS_OF_WORKLOAD },
      see,
      attempt.signal,
    )
    found.push({ budget, unready })
  }
  return found
}
