import { type Remedy, risky } from '../findings/remedy.ts'
import { type BudgetRecord, type PodRecord, podName } from '../model/pods.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { isPrimary, isRoleLabel } from '../workloads/primaries.ts'
import { isFinished, workloadOf } from '../workloads/workload.ts'
import { atItsSource } from './at-its-source.ts'
import type { BudgetObstacle } from './budget-obstacle.ts'
import { selectsPod } from './disruption-budgets.ts'
import { operatorKind } from './operator-budgets.ts'
import { mayGetReplica } from './start-first.ts'

/** Zalando's operator deletes such a pod itself after the cordon (`MigrateMasterPod`). */
const MOVED_BY_OPERATOR = 'spilo-role'
const CLOUD_NATIVE_PG = 'Cluster.postgresql.cnpg.io'

/** The budget of a primary gives way only after a switchover. Returns null unless that primary lacks a replica. */
export function lonePrimaryObstacle(
  budget: BudgetRecord,
  leaving: readonly PodRecord[],
  pods: PodLookup,
): BudgetObstacle | null {
  const role = Object.keys(budget.selector?.matchLabels ?? {}).find(isRoleLabel)
  const primary = leaving.find((pod) => isPrimary(pod) && selectsPod(budget, pod))
  const keepsItsOnlyPod = budget.expectedPods === 1 && budget.desiredHealthy >= 1
  if (role === undefined || role === MOVED_BY_OPERATOR || primary === undefined || !keepsItsOnlyPod) return null
  // Some operators have one StatefulSet for each instance.
  const differsOnlyByRole = (pod: PodRecord): boolean =>
    role in pod.labels && selectsPod(budget, { ...pod, labels: { ...pod.labels, [role]: primary.labels[role] ?? '' } })
  const isReplica = (pod: PodRecord): boolean => pod.uid !== primary.uid && !isFinished(pod)
  const database = workloadOf(primary) ?? podName(primary)
  if (pods.of(database).some(isReplica) || pods.where(differsOnlyByRole).some(isReplica)) return null
  const grow: Remedy = { kind: 'repair', text: `add an instance to ${database}, on another node` }
  return {
    code: 'primaryWithoutReplica',
    why: `protects the primary ${podName(primary)}, which has no replica to take over`,
    remedies: [...(mayGetReplica(primary, 1) ? [grow] : []), withoutBudget(primary)],
  }
}

/** The operator would revert a patch of the budget itself. */
function withoutBudget({ controller, namespace }: PodRecord): Remedy {
  const risk = 'the database goes down'
  if (controller === null || operatorKind(controller) !== CLOUD_NATIVE_PG)
    return risky('relax', { text: 'turn that budget off in the resource or chart that creates it', risk })
  const cluster = [`clusters.postgresql.cnpg.io/${controller.name}`, '-n', namespace]
  return atItsSource(
    risky('relax', {
      text: 'set enablePDB to false in its Cluster',
      command: ['kubectl', 'patch', ...cluster, '--type=merge', '-p', '{"spec":{"enablePDB":false}}'],
      risk,
    }),
  )
}
