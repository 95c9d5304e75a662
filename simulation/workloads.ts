import { hasStatus, KubeApi, type KubeApiAccess } from './kube-api.ts'

export interface WorkloadsOptions {
  readonly kubernetes: KubeApiAccess
  /** Default: `shop`. If the namespace does not exist, it is created with `namespaceLabels`. */
  readonly namespace?: string
  readonly namespaceLabels?: Readonly<Record<string, string>>
  /** Multiplies the replicas of each Deployment and StatefulSet. The default is 1, which gives 13 replicas. */
  readonly scale?: number
  /** Grace period of each pod, in seconds. Default: 2. */
  readonly gracePeriodSeconds?: number
  /** The memory that each pod requests. Default: none. */
  readonly memoryMiB?: number
}

interface Workload {
  readonly kind: 'Deployment' | 'StatefulSet' | 'DaemonSet'
  readonly name: string
  readonly replicas: number
  /** `maxUnavailable` of the workload's PodDisruptionBudget. Null means no budget. */
  readonly maxUnavailable: number | null
}

const WORKLOADS: readonly Workload[] = [
  { kind: 'Deployment', name: 'web', replicas: 4, maxUnavailable: 1 },
  { kind: 'Deployment', name: 'api', replicas: 3, maxUnavailable: 1 },
  { kind: 'Deployment', name: 'worker-queue', replicas: 3, maxUnavailable: null },
  { kind: 'StatefulSet', name: 'orders-db', replicas: 3, maxUnavailable: 1 },
  { kind: 'DaemonSet', name: 'log-agent', replicas: 0, maxUnavailable: null },
]

/**
 * Creates example workloads: three Deployments, a StatefulSet and a DaemonSet, some with a PodDisruptionBudget. Does
 * not change existing objects. The cluster must run the Kubernetes controllers and the scheduler.
 */
export async function createWorkloads(options: WorkloadsOptions): Promise<void> {
  const { namespace = 'shop', namespaceLabels = {} } = options
  const api = new KubeApi(options.kubernetes)
  try {
    await createOnce(api, '/api/v1/namespaces', {
      apiVersion: 'v1',
      kind: 'Namespace',
      metadata: { name: namespace, labels: namespaceLabels },
    })
    for (const workload of WORKLOADS) {
      const path = `/apis/apps/v1/namespaces/${namespace}/${workload.kind.toLowerCase()}s`
      await createOnce(api, path, workloadObject(workload, options))
      if (workload.maxUnavailable !== null) {
        const budgets = `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`
        await createOnce(api, budgets, budgetObject(workload))
      }
    }
  } finally {
    api.close()
  }
}

async function createOnce(api: KubeApi, path: string, object: unknown): Promise<void> {
  try {
    await api.ok('POST', path, object)
  } catch (error) {
    if (!hasStatus(error, 409)) throw error
  }
}

function workloadObject({ kind, name, replicas }: Workload, options: WorkloadsOptions): unknown {
  const { scale = 1, gracePeriodSeconds = 2, memoryMiB } = options
  const requests = { cpu: '100m', ...(memoryMiB !== undefined && { memory: `${memoryMiB}Mi` }) }
  const labels = { app: name }
  return {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name, labels },
    spec: {
      selector: { matchLabels: labels },
      ...(kind === 'DaemonSet' ? {} : { replicas: replicas * scale }),
      ...(kind === 'StatefulSet' ? { serviceName: name, podManagementPolicy: 'Parallel' } : {}),
      template: {
        metadata: { labels },
        spec: {
          terminationGracePeriodSeconds: gracePeriodSeconds,
          // The log agent must run on every node, including control-plane nodes.
          ...(kind === 'DaemonSet' ? { tolerations: [{ operator: 'Exists' }] } : {}),
          containers: [{ name, image: `registry.example/${name}:1`, resources: { requests } }],
        },
      },
    },
  }
}

function budgetObject({ name, maxUnavailable }: Workload): unknown {
  return {
    apiVersion: 'policy/v1',
    kind: 'PodDisruptionBudget',
    metadata: { name },
    spec: { maxUnavailable, selector: { matchLabels: { app: name } } },
  }
}
