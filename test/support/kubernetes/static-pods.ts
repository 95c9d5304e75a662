import type { NodeRecord } from '../../../src/core/model/node.ts'
import type { ControlPlanePod } from '../../../src/ports/cluster.ts'
import { PortError } from '../../../src/ports/errors.ts'
import type { EtcdCluster } from '../../../src/providers/etcd/control-planes.ts'

/** A cluster with these static pods and nodes, without credentials and without a proxy. */
export function clusterWith(pods: ControlPlanePod[] = [], nodes: NodeRecord[] = []): EtcdCluster {
  return {
    controlPlanePods: async () => pods,
    recentNodes: async () => nodes,
    readyzAt: () => Promise.reject(new PortError('refused', 'there are no credentials')),
    proxyTo: () => null,
  }
}

export function apiServerPod(node: string, ...args: string[]): ControlPlanePod {
  const component = 'kube-apiserver'
  return { name: `${component}-${node}`, node, component, annotations: {}, command: [component, ...args] }
}
