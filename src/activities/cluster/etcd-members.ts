import { withEtcdMembers } from '../../core/cluster/etcd-members.js'
import type { NodeRecord } from '../../core/model/node.js'
import type { Step } from '../run/define-step.js'

/** Notes on each of these nodes whether it runs an etcd member. */
export async function readEtcdMembers(
  { connections: { cluster, controlPlane }, attempt }: Step,
  nodes: readonly NodeRecord[],
): Promise<readonly NodeRecord[]> {
  return withEtcdMembers(nodes, await cluster.controlPlanePods(attempt.signal, 'recent'), controlPlane?.listedMembers)
}
