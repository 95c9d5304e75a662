import type { RolloutBed } from '../rollout/rollout-bed.ts'
import { controller } from '../rollout/tied-pods.ts'
import { waitUntil } from '../wait.ts'
import { BUDGETS, type Operator } from './operator.ts'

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
