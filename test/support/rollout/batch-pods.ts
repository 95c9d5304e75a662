import type { KubeApi, KubeObject } from '../../../simulation/kube-api.ts'
import type { AuditRecord } from '../kubernetes/audit.ts'
import type { RealControlPlane } from '../run/parts.ts'
import { waitUntil } from '../wait.ts'
import type { RolloutBed } from './rollout-bed.ts'

export const PODS = '/api/v1/namespaces/default/pods'
export const BUDGETS = '/apis/policy/v1/namespaces/default/poddisruptionbudgets'
const WORKLOADS = '/apis/apps/v1/namespaces/default'

export interface WorkloadOptions {
  /** The labels of the nodes on which the pods may run, or the name of a single node. */
  readonly on: string | Readonly<Record<string, string>>
  readonly replicas?: number
  readonly graceSeconds?: number
  readonly annotations?: Readonly<Record<string, string>>
  readonly finalizers?: readonly string[]
  readonly tolerations?: readonly object[]
  /** The scheduler prefers this node if the node is schedulable. */
  readonly preferred?: string
  readonly priorityClass?: string
  /** If true, each pod of the workload must run on a different node. */
  readonly apart?: boolean
  /** The topology key for `apart`. Only the real scheduler reads it. */
  readonly apartBy?: string
  /** If false, do not wait until the pods are ready. They may stay pending. */
  readonly untilReady?: boolean
}

/**
 * Creates a Deployment or another workload whose pods run on the given nodes, and waits until all its pods are ready.
 */
export async function runWorkload(
  api: KubeApi,
  kind: 'Deployment' | 'StatefulSet' | 'DaemonSet' | 'ReplicaSet',
  name: string,
  options: WorkloadOptions,
): Promise<void> {
  const replicas = options.replicas ?? 1
  if (options.preferred !== undefined) await untilTakesPods(api, options.preferred)
  await api.ok('POST', `${WORKLOADS}/${kind.toLowerCase()}s`, {
    apiVersion: 'apps/v1',
    kind,
    metadata: { name },
    spec: {
      selector: { matchLabels: { app: name } },
      ...(kind === 'DaemonSet' ? {} : { replicas }),
      ...(kind === 'StatefulSet' ? { serviceName: name } : {}),
      template: {
        metadata: {
          labels: { app: name },
          annotations: options.annotations ?? {},
          finalizers: options.finalizers ?? [],
        },
        spec: podSpec(name, options),
      },
    },
  })
  const listPods = options.untilReady === false ? podsOf : readyPods
  await waitUntil(async () => (await listPods(api, name)).length === replicas, {
    for: `${replicas} pods of ${name}`,
  })
}

/** A new node keeps the taint `not-ready` for a moment after it is Ready. The scheduler would choose another node. */
async function untilTakesPods(api: KubeApi, node: string): Promise<void> {
  const takesPods = async () => {
    const taints: { key: string }[] = (await api.ok('GET', `/api/v1/nodes/${node}`)).spec.taints ?? []
    return taints.every(({ key }) => key !== 'node.kubernetes.io/not-ready')
  }
  await waitUntil(takesPods, { for: `${node} to take pods` })
}

/** Assigns a pending pod to a node without the scheduler. */
export async function bindTo(api: KubeApi, pod: KubeObject | undefined, node: string): Promise<void> {
  const { name } = pod?.metadata ?? { name: 'missing' }
  await api.ok('POST', `${PODS}/${name}/binding`, {
    apiVersion: 'v1',
    kind: 'Binding',
    metadata: { name },
    target: { apiVersion: 'v1', kind: 'Node', name: node },
  })
}

/** Runs a pod without a controller, so no other pod replaces it after an eviction. */
export async function addBarePod(api: KubeApi, name: string, node: string): Promise<void> {
  await api.ok('POST', PODS, {
    metadata: { name, labels: { app: name } },
    spec: { ...podSpec(name, { on: node }), nodeName: node },
  })
}

function podSpec(
  app: string,
  { on, graceSeconds = 0, tolerations = [], preferred, priorityClass, apart = false, apartBy }: WorkloadOptions,
) {
  const others = { labelSelector: { matchLabels: { app } }, topologyKey: apartBy ?? 'kubernetes.io/hostname' }
  const preference = {
    matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [preferred] }],
  }
  return {
    nodeSelector: typeof on === 'string' ? { 'kubernetes.io/hostname': on } : on,
    terminationGracePeriodSeconds: graceSeconds,
    tolerations,
    ...(priorityClass === undefined ? {} : { priorityClassName: priorityClass }),
    containers: [{ name: 'main', image: 'registry.example/app:1' }],
    affinity: {
      ...(preferred === undefined
        ? {}
        : {
            nodeAffinity: {
              preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, preference }],
            },
          }),
      ...(apart ? { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [others] } } : {}),
    },
  }
}

/** Creates a PodDisruptionBudget, and waits until the number of healthy pods in its status is `healthy`. */
export async function addBudget(
  api: KubeApi,
  app: string,
  minAvailable: number,
  healthy = minAvailable,
): Promise<void> {
  await api.ok('POST', BUDGETS, {
    metadata: { name: app },
    spec: { minAvailable, selector: { matchLabels: { app } } },
  })
  await waitUntil(async () => (await api.ok('GET', `${BUDGETS}/${app}`)).status?.currentHealthy === healthy && true, {
    for: `the count of budget ${app}`,
  })
}

/**
 * Creates a budget that allows no eviction, because it waits for a further pod that fails to start. noderoll expects
 * that drain to fail, but begins it. It would refuse a budget that can never allow an eviction.
 */
export async function addStuckBudget(api: KubeApi, app: string, minAvailable: number): Promise<void> {
  const name = `peer-of-${app}`
  const spec = { nodeSelector: { pool: 'none' }, containers: [{ name: 'main', image: 'missing' }] }
  await api.ok('POST', PODS, { metadata: { name, labels: { app: name } }, spec })
  await api.ok('PATCH', `${PODS}/${name}/status`, { status: { reason: 'ImagePullBackOff' } })
  const selector = { matchExpressions: [{ key: 'app', operator: 'In', values: [app, name] }] }
  await api.ok('POST', BUDGETS, { metadata: { name: app }, spec: { minAvailable, selector } })
  const isCounted = async () => (await api.ok('GET', `${BUDGETS}/${app}`)).status?.currentHealthy === minAvailable
  await waitUntil(isCounted, { for: `the count of budget ${app}` })
}

export async function podsOf(api: KubeApi, app: string): Promise<KubeObject[]> {
  return api.list(`${PODS}?labelSelector=app%3D${app}`)
}

async function readyPods(api: KubeApi, app: string): Promise<KubeObject[]> {
  const isReady = (condition: { type: string; status: string }) =>
    condition.type === 'Ready' && condition.status === 'True'
  return (await podsOf(api, app)).filter((pod) => pod.status?.conditions?.some(isReady))
}

/** Returns all eviction requests since a position in the audit log, including refused ones. */
export async function evictions(kube: RealControlPlane, since: number): Promise<AuditRecord[]> {
  await kube.audit.settled()
  return kube.audit.since(since, { subresource: 'eviction', verb: 'create' })
}

/** The start would refuse such a pod. This one arrives afterwards, so it fails the drain of its node. */
export function addLateBarePod(bed: RolloutBed, name: string, node: string): void {
  bed.beforeStep = async (step) => {
    if (step !== 'preflightBatch') return
    bed.beforeStep = null
    await addBarePod(bed.kube.api, name, node)
  }
}
