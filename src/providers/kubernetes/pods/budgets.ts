import type { BudgetRecord } from '../../../core/model/pods.ts'
import { portErrorKind } from '../../../ports/errors.ts'
import type { KubernetesApi } from '../client/api.ts'
import { list } from '../client/objects.ts'
import { readBudget } from './budget-record.ts'

/** Lists the PodDisruptionBudgets of a namespace, or of all namespaces if `namespace` is null. */
export async function listBudgets(
  api: KubernetesApi,
  namespace: string | null,
  signal: AbortSignal,
): Promise<BudgetRecord[]> {
  const within = namespace === null ? '' : `/namespaces/${encodeURIComponent(namespace)}`
  const doing = `list the disruption budgets of ${namespace ?? 'the cluster'}`
  const listIn = async (version: string) =>
    (await list(api, { doing, path: `/apis/policy/${version}${within}/poddisruptionbudgets` }, readBudget, signal))
      .items
  try {
    return await listIn('v1')
  } catch (error) {
    if (portErrorKind(error) !== 'notFound') throw error
    // Kubernetes 1.20 has only v1beta1, where an empty selector matches no pods.
    return (await listIn('v1beta1')).map((budget) =>
      hasEmptySelector(budget) ? { ...budget, selector: null } : budget,
    )
  }
}

function hasEmptySelector({ selector }: BudgetRecord): boolean {
  return selector?.matchExpressions.length === 0 && Object.keys(selector.matchLabels).length === 0
}
