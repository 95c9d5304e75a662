import { selectsPod } from '../../core/drain/disruption-budgets.ts'
import type { WaitingBudget } from '../../core/drain/drain-advice.ts'
import { lonePrimaryObstacle } from '../../core/drain/lone-primary.ts'
import { byWorkload, isFinished } from '../../core/workloads/workload.ts'
import type { Step } from '../run/define-step.ts'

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
    const pods = await cluster.allPods('recent', attempt.signal)
    const own = pods.where((pod) => selectsPod(budget, pod))
    const unready = own.filter((pod) => !pod.ready && !pod.terminating && !isFinished(pod))
    const siblings = [...byWorkload(own).keys()].flatMap((id) => pods.of(id))
    found.push({ budget, unready, siblings, lonePrimary: lonePrimaryObstacle(budget, own, pods) })
  }
  return found
}
