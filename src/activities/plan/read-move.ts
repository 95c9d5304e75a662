import { rolesOf } from '../../core/cluster/drain-roles.ts'
import { withRuns } from '../../core/forecast/new-nodes.ts'
import type { MoveFacts } from '../../core/forecast/old-nodes.ts'
import type { StoredDrain } from '../../core/model/node-drain.ts'
import type { DrainPolicy, WorkloadPolicy } from '../../core/model/spec.ts'
import { unlessForbidden } from '../../ports/errors.ts'
import type { ClusterPods } from '../../ports/workloads.ts'
import type { ClusterFacts } from '../cluster/facts.ts'
import type { Step } from '../run/define-step.ts'
import { readGoodRuns } from '../workloads/read-last-runs.ts'
import { admitTemplates } from './dry-runs.ts'

const DRY_RUN_SECONDS = 10

/** Reads what may still need the old nodes of a move. */
export async function readMove(
  step: Step,
  { nodes, members }: ClusterFacts,
  drain: StoredDrain,
  workloads: WorkloadPolicy,
  policy: DrainPolicy | undefined,
): Promise<MoveFacts & { readonly pods: ClusterPods }> {
  const [{ cluster }, { signal }] = [step.connections, step.attempt]
  const [pods, templates, volumes, listed] = await Promise.all([
    cluster.allPods('recent', signal),
    cluster.podTemplates(signal).then((all) => all && admitTemplates(step, all, DRY_RUN_SECONDS)),
    unlessForbidden(cluster.volumes(signal), () => null),
    cluster.allWorkloads(signal, 'recent'),
  ])
  const rules = listed === 'forbidden' ? [] : listed
  const roles = rolesOf(members)
  const goodRuns = await readGoodRuns(step, templates, withRuns(drain, pods.runsSince(0), roles.targets))
  return { ...roles, goodRuns, drain, nodes, pods, workloads, templates, volumes, policy, rules }
}
