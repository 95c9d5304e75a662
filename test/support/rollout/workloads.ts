import type { KubeApi, KubeObject } from '../../../simulation/kube-api.ts'
import { isReady, type PodObject } from '../../../simulation/kubelets/pod-object.ts'
import { ROUNDING_SECONDS } from '../../../src/core/workloads/pod-health.ts'
import { waitUntil } from '../wait.ts'
import { PODS, podsOf, runWorkload, type WorkloadOptions } from './batch-pods.ts'
import type { RolloutBed } from './rollout-bed.ts'

export const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments'
export const NEVER_READY = 'simulation.noderoll.io/never-ready'

export async function serving(api: KubeApi, app: string): Promise<KubeObject[]> {
  return (await podsOf(api, app)).filter((pod) => !pod.metadata.deletionTimestamp && isReady(pod as PodObject))
}

/** Call it before you break a new pod. Kubernetes rounds its times, so a pod that fails at once counts as starting. */
export async function untilEstablished(api: KubeApi, app: string): Promise<void> {
  const isOld = ({ status }: KubeObject): boolean =>
    Date.now() - Date.parse(status.startTime) >= (2 * ROUNDING_SECONDS + 1) * 1000
  await waitUntil(async () => (await serving(api, app)).every(isOld), { for: `the pods of ${app} to have an age` })
}

/** Lets the existing pods of an app pass or fail their readiness probes. */
export async function setReady(api: KubeApi, app: string, ready: boolean, node?: string): Promise<void> {
  const patch = { metadata: { annotations: { [NEVER_READY]: String(!ready) } } }
  for (const { metadata, spec } of await podsOf(api, app))
    if (node === undefined || spec.nodeName === node) await api.call('PATCH', `${PODS}/${metadata.name}`, patch)
}

export async function untilReadyReplicas(api: KubeApi, app: string, count: number): Promise<void> {
  const ready = async () => (await api.ok('GET', `${DEPLOYMENTS}/${app}`)).status?.readyReplicas ?? 0
  await waitUntil(async () => (await ready()) === count, { for: `${count} Ready pods in the status of ${app}` })
}

/** Runs a Deployment whose pods are Ready now. Later pods become Ready only through `setReady`. */
export async function runSlowDeployment(api: KubeApi, app: string, options: WorkloadOptions): Promise<void> {
  await runWorkload(api, 'Deployment', app, { ...options, annotations: { [NEVER_READY]: 'true' }, untilReady: false })
  await setReady(api, app, true)
  await untilReadyReplicas(api, app, options.replicas ?? 1)
}

/** Runs `act` once: before the activity starts for the `nth` time. */
export function beforeNth(bed: RolloutBed, activity: string, nth: number, act: () => Promise<unknown>): void {
  let count = 0
  bed.beforeStep = async (name) => {
    if (name === activity && ++count === nth) await act()
  }
}
