import type { KubeApi, KubeObject } from '../../../simulation/kube-api.ts'
import { isReady, POD_NEEDS, POD_TIMES, type PodObject } from '../../../simulation/kubelets/pod-object.ts'
import { waitUntil } from '../wait.ts'
import { followPods } from './placed-pods.ts'
import type { RolloutBed } from './rollout-bed.ts'
import { serving } from './workloads.ts'

/** Returns the annotations of a pod that crashes on each node. */
export function crashingAfter(ms: number): Record<string, string> {
  return { [POD_TIMES.crashAfterMs]: String(ms) }
}

/** Returns the annotations of a pod whose readiness probe calls another app. */
export function clientOf(app: string): Record<string, string> {
  return { [POD_NEEDS]: app }
}

export function restartsOf({ status }: KubeObject): number {
  return status?.containerStatuses?.[0]?.restartCount ?? 0
}

export function hasCrashedAgain(pod: KubeObject): boolean {
  return restartsOf(pod) >= 2 && pod.status.containerStatuses[0].lastState?.terminated?.reason === 'Error'
}

export function isFailing(pod: KubeObject): boolean {
  return pod.status?.phase === 'Running' && !isReady(pod as PodObject)
}

export async function untilReadyInLoop(api: KubeApi, app: string): Promise<void> {
  await waitUntil(async () => (await serving(api, app)).some(hasCrashedAgain), {
    for: `a crash loop of ${app}`,
    everyMs: 50,
  })
}

/** Returns a function that gives the current pods of an app without a request. */
export function watchPods(bed: RolloutBed, app: string): () => KubeObject[] {
  const pods = new Map<unknown, KubeObject>()
  followPods(bed, app, (pod, isGone) => void (isGone ? pods.delete(pod.metadata.uid) : pods.set(pod.metadata.uid, pod)))
  return () => [...pods.values()]
}

/** Returns a value for `bed.expiresAt` that can depend on the cluster, and not only on the text of a wait. */
export function waitsWhere(test: (wait: string) => boolean): RegExp {
  return Object.assign(/^/, { test })
}

/** Lets a wait for the workload `waitsFor` time out while a pod of `app` shows the fault. */
export function expireAtFault(
  bed: RolloutBed,
  app: string,
  showsFault: (pod: KubeObject) => boolean,
  waitsFor = app,
): void {
  const pods = watchPods(bed, app)
  bed.expiresAt = waitsWhere(
    (wait) => wait.startsWith('awaitWorkloads') && wait.includes(waitsFor) && pods().some(showsFault),
  )
}
