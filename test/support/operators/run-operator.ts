import type { RolloutBed } from '../rollout/rollout-bed.js'
import { controller } from '../rollout/tied-pods.js'
import { waitUntil } from '../wait.js'
import { BUDGETS, type Operator } from './operator.js'

/** Runs the operator until `act` has ended. `act` begins when budgets protect this many healthy pods. */
export async function withOperator<T>(
  bed: RolloutBed,
  operator: Operator,
  pods: number,
  act: () => Promise<T>,
): Promise<T> {
  const { api } = bed.kube
  const stop = controller(() => operator.reconcile(api))
  const healthy = async () =>
    (await api.list(BUDGETS)).reduce((sum, { status }) => sum + (status?.currentHealthy ?? 0), 0)
  await waitUntil(async () => (await healthy()) === pods, { for: 'the pods of the operator' })
  return act().finally(stop)
}
