import type { KubeApi, KubeObject } from '../simulation/kube-api.ts'
import { isReady, type PodObject } from '../simulation/kubelets/pod-object.ts'
import { watchLoop } from '../simulation/kubelets/watch-loop.ts'

export interface Watched<T> {
  readonly result: T
  /** The lowest number of Ready pods, by the label `app`. */
  readonly leastReady: ReadonlyMap<string, number>
  /** The sum over all nodes. */
  readonly cordonedSeconds: number
}

/** Sees each change of the pods and nodes while `work` runs. */
export async function watched<T>(api: KubeApi, work: () => Promise<T>): Promise<Watched<T>> {
  const ready = new Map<string, Set<string>>()
  const leastReady = new Map<string, number>()
  const seePod = (pod: PodObject, isGone: boolean): void => {
    const { uid, labels: { app = '' } = {}, deletionTimestamp } = pod.metadata
    const own = ready.get(app) ?? new Set()
    ready.set(app, own)
    if (isReady(pod) && !isGone && !deletionTimestamp) own.add(uid)
    else if (own.delete(uid)) leastReady.set(app, Math.min(own.size, leastReady.get(app) ?? own.size))
  }
  const cordonedAt = new Map<string, number>()
  let cordonedSeconds = 0
  const seeNode = (_kind: string, { metadata: { name }, spec }: KubeObject): void => {
    const since = cordonedAt.get(name) ?? performance.now()
    if (spec.unschedulable) cordonedAt.set(name, since)
    else if (cordonedAt.delete(name)) cordonedSeconds += (performance.now() - since) / 1000
  }
  const stop = new AbortController()
  const loops = [watchLoop(api, '/api/v1/nodes', {}, { onList: () => undefined, onChange: seeNode }, stop.signal)]
  await new Promise<void>((listed) => {
    const onList = (pods: readonly PodObject[]): void => {
      ready.clear()
      for (const pod of pods) seePod(pod, false)
      listed()
    }
    const onChange = (kind: string, pod: PodObject): void => seePod(pod, kind === 'DELETED')
    loops.push(watchLoop(api, '/api/v1/namespaces/default/pods', {}, { onList, onChange }, stop.signal))
  })
  const result = await work().finally(() => stop.abort())
  await Promise.all(loops)
  return { result, leastReady, cordonedSeconds }
}
