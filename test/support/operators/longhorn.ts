// Follows longhorn-manager 1.12.1: `createGenericManagerPodSpec` and `canDeleteInstanceManagerPDB` in
// controller/instance_manager_controller.go.

import type { KubeObject } from '../../../simulation/kube-api.js'
import { POD_TIMES } from '../../../simulation/kubelets/pod-object.js'
import { type Api, BUDGETS, NODES, named, type Operator, PODS } from './operator.js'

/** Keeps an instance manager on each node. Its budget has no owner, and ends when the cordoned node uses no volume. */
export class Longhorn implements Operator {
  /** The budget of this node stays, as for the last copy of a volume. */
  lastCopyOn: string | undefined

  async reconcile(api: Api): Promise<void> {
    const [pods, budgets] = [await api.list(PODS), await api.list(BUDGETS)]
    for (const { metadata, spec } of await api.list(NODES)) {
      const [node, name] = [metadata.name, `instance-manager-${metadata.name}`]
      const labels = { 'longhorn.io/component': 'instance-manager', 'longhorn.io/node': node }
      const pod = named(pods, name)
      if (pod?.status?.phase === 'Failed') await api.call('DELETE', `${PODS}/${name}`)
      if (!pod && !spec.unschedulable) await api.call('POST', PODS, instanceManager(name, node, labels))
      const isNeeded = !spec.unschedulable || this.lastCopyOn === node || pods.some((one) => usesVolumeOn(one, node))
      const budget = { metadata: { name }, spec: { minAvailable: 1, selector: { matchLabels: labels } } }
      if (pod && isNeeded && !named(budgets, name)) await api.call('POST', BUDGETS, budget)
      if (!isNeeded && named(budgets, name)) await api.call('DELETE', `${BUDGETS}/${name}`)
    }
  }
}

function usesVolumeOn({ spec }: KubeObject, node: string): boolean {
  return spec.nodeName === node && (spec.volumes ?? []).some((volume: object) => 'persistentVolumeClaim' in volume)
}

function instanceManager(name: string, nodeName: string, labels: object): object {
  const owner = { apiVersion: 'longhorn.io/v1beta2', kind: 'InstanceManager', name, uid: name, controller: true }
  const container = { name: 'instance-manager', image: 'longhorn', livenessProbe: { tcpSocket: { port: 8500 } } }
  return {
    metadata: {
      name,
      ownerReferences: [owner],
      labels: { app: 'longhorn', ...labels },
      annotations: { [POD_TIMES.stopMs]: '0' },
    },
    spec: {
      nodeName,
      restartPolicy: 'Never',
      containers: [container],
      volumes: [{ name: 'host', hostPath: { path: '/' } }],
    },
  }
}
