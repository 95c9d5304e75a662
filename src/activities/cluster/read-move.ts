import { rolesOf } from '../../core/cluster/drain-roles.js'
import type { MoveFacts } from '../../core/forecast/old-nodes.js'
import type { NodeDrain } from '../../core/model/node-drain.js'
import type { WorkloadPolicy } from '../../core/model/spec.js'
import { unlessForbidden } from '../../ports/errors.js'
import type { ClusterPods } from '../../ports/workloads.js'
import type { Step } from '../run/define-step.js'
import type { ClusterFacts } from './facts.js'

/** Reads what may still need the old nodes of a move. */
export async function readMove(
  { connections: { cluster }, attempt: { signal } }: Step,
  { nodes, members }: ClusterFacts,
  drain: NodeDrain,
  workloads: WorkloadPolicy,
): Promise<MoveFacts & { readonly pods: ClusterPods }> {
  const [pods, templates, volumes] = await Promise.all([
    cluster.allPods('recent', signal),
    cluster.podTemplates(signal),
    unlessForbidden(cluster.volumes(signal), () => null),
  ])
  return { ...rolesOf(members), drain, nodes, pods, workloads, templates, volumes }
}
