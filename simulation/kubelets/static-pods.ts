import type { SimulatedMachine } from '../cloud/cloud-state.ts'
import { hasStatus, type KubeApi } from '../kube-api.ts'

const NAMESPACE = 'kube-system'
const PODS = `/api/v1/namespaces/${NAMESPACE}/pods`

export function staticPodsOf(machine: SimulatedMachine): string[] {
  return [
    ...(machine.apiServer === null ? [] : ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler']),
    ...(machine.etcd === null ? [] : ['etcd']),
  ]
}

/** Creates the missing mirror pods for the static pods of a control-plane or etcd machine. Deletes the `lost` ones. */
export async function ensureStaticPods(
  api: KubeApi,
  machine: SimulatedMachine,
  nodeUid: string,
  lost: readonly string[],
): Promise<void> {
  for (const name of staticPodsOf(machine)) {
    try {
      if (lost.includes(name)) await api.ok('DELETE', `${PODS}/${name}-${machine.name}`, { gracePeriodSeconds: 0 })
      else await api.ok('POST', PODS, mirrorPod(name, machine.name, nodeUid))
    } catch (error) {
      if (!hasStatus(error, lost.includes(name) ? 404 : 409)) throw error
    }
  }
}

function mirrorPod(component: string, nodeName: string, nodeUid: string): unknown {
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: {
      name: `${component}-${nodeName}`,
      namespace: NAMESPACE,
      labels: { component, tier: 'control-plane' },
      annotations: {
        'kubernetes.io/config.mirror': `${component}-${nodeName}`,
        'kubernetes.io/config.source': 'file',
      },
      ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: nodeName, uid: nodeUid, controller: true }],
    },
    spec: {
      nodeName,
      hostNetwork: true,
      automountServiceAccountToken: false,
      tolerations: [{ operator: 'Exists', effect: 'NoExecute' }],
      containers: [{ name: component, image: `simulated/${component}` }],
    },
  }
}
