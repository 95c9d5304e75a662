import { withEtcdMembers } from '../../core/cluster/etcd-members.js'
import type { NodeRecord } from '../../core/model/node.js'
import { PortError } from '../../ports/errors.js'
import type { Step } from '../run/define-step.js'

/** Notes on each of these nodes whether it runs an etcd member. */
export async function readEtcdMembers(
  { connections: { cluster, controlPlane }, attempt }: Step,
  nodes: readonly NodeRecord[],
): Promise<readonly NodeRecord[]> {
  const pods = await cluster.controlPlanePods(attempt.signal, 'recent').catch((error: unknown) => {
    // `status` needs no right on pods. Without that right, no drain can begin.
    if (error instanceof PortError && error.notAllowed) return []
    throw error
  })
  return withEtcdMembers(nodes, pods, controlPlane?.listedMembers)
}
