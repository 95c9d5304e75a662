// Follows longhorn-manager 1.12.1: `createGenericManagerPodSpec` and `canDeleteInstanceManagerPDB` in
// controller/instance_manager_controller.go.

import type { KubeObject } from '../../../simulation/kube-api.ts'
import { POD_TIMES } from '../../../simulation/kubelets/pod-object.ts'
import { type Api, budgetsIn, NODES, named, type Operator, podsIn } from './operator.ts'

interface Installation {
  readonly namespace?: string
  /** Default: all nodes. */
  readonly nodes?: readonly string[]
  /** Matches the claims whose volumes Longhorn provides. Default: all claims. */
  readonly claims?: RegExp
}

/** Keeps an instance manager on each node. Its budget has no owner, and ends when the cordoned node uses no volume. */
export class Longhorn implements Operator {
  /** The budget of this node stays, as for the last copy of a volume. */
  lastCopyOn: string | undefined
  readonly #namespace: string
  readonly #installation: Installation

  constructor(installation: Installation = {}) {
    this.#namespace = installation.namespace ?? 'default'
    this.#installation = installation
  }

  async reconcile(api: Api): Promise<void> {
    const { nodes, claims = /./ } = this.#installation
    const [pods, budgets] = [await api.list('/api/v1/pods'), await api.list(budgetsIn(this.#namespace))]
    for (const { metadata, spec } of await api.list(NODES)) {
      const [node, name] = [metadata.name, `instance-manager-${metadata.name}`]
      if (nodes && !nodes.includes(node)) continue
      const labels = { 'longhorn.io/component': 'instance-manager', 'longhorn.io/node': node }
      const pod = named(pods, name)
      if (pod?.status?.phase === 'Failed') await api.call('DELETE', `${podsIn(this.#namespace)}/${name}`)
      if (!pod && !spec.unschedulable)
        await api.call('POST', podsIn(this.#namespace), instanceManager(name, node, labels))
      const isNeeded =
        !spec.unschedulable || this.lastCopyOn === node || pods.some((one) => usesVolumeOn(one, node, claims))
      const budget = { metadata: { name }, spec: { minAvailable: 1, selector: { matchLabels: labels } } }
      if (pod && isNeeded && !named(budgets, name)) await api.call('POST', budgetsIn(this.#namespace), budget)
      if (!isNeeded && named(budgets, name)) await api.call('DELETE', `${budgetsIn(this.#namespace)}/${name}`)
    }
  }
}

function usesVolumeOn({ spec }: KubeObject, node: string, claims: RegExp): boolean {
  const volumes: { persistentVolumeClaim?: { claimName: string } }[] = spec.volumes ?? []
  return spec.nodeName === node && volumes.some((one) => one.persistentVolumeClaim?.claimName.match(claims))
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
