import type { KubeApi, KubeObject } from '../simulation/kube-api.js'
import { watchLoop } from '../simulation/kubelets/watch-loop.js'
import { addBudget, PODS } from '../test/support/rollout/batch-pods.js'
import { NEVER_READY, runSlowDeployment } from '../test/support/rollout/workloads.js'

const APP = 'shared'

/** A Deployment with one pod on each node, and a budget that allows one eviction. A new pod needs `podSeconds`. */
export function runSharedBudget(
  api: KubeApi,
  replicas: number,
  podSeconds: number,
): { deploy(): Promise<void>; stop(): Promise<void> } {
  const stopped = new AbortController()
  const started = new Set<string>()
  let watching: Promise<void> | undefined
  const start = ({ metadata: { name, annotations }, spec }: KubeObject): void => {
    if (!spec.nodeName || annotations?.[NEVER_READY] !== 'true' || started.has(name)) return
    started.add(name)
    const ready = { metadata: { annotations: { [NEVER_READY]: 'false' } } }
    setTimeout(() => api.call('PATCH', `${PODS}/${name}`, ready), podSeconds * 1000)
  }
  return {
    async deploy() {
      await runSlowDeployment(api, APP, { on: {}, replicas, apart: true })
      await addBudget(api, APP, replicas - 1, replicas)
      const onChange = (_: string, pod: KubeObject): void => start(pod)
      watching = watchLoop<KubeObject>(
        api,
        PODS,
        {},
        { onList: (pods) => pods.forEach(start), onChange },
        stopped.signal,
      )
    },
    async stop() {
      stopped.abort()
      await watching
    },
  }
}
