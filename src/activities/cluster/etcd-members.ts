import { withEtcdMembers } from '../../core/cluster/etcd-members.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import { unlessForbidden } from '../../ports/errors.ts'
import type { Step } from '../run/define-step.ts'

/** Notes on each of these nodes whether it runs an etcd member. */
export async function readEtcdMembers(
  { connections: { cluster, controlPlane }, attempt }: Step,
  nodes: readonly NodeRecord[],
): Promise<readonly NodeRecord[]> {
  // `status` needs no right on pods. Without that right, no drain can begin.
  const pods = await unlessForbidden(cluster.controlPlanePods(attempt.signal, 'recent'), () => [])
  return withEtcdMembers(nodes, pods, controlPlane?.listedMembers)
}
