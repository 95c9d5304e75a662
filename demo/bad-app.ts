import type { SimulatedCluster } from '../simulation/cluster.ts'
import type { KubeApi } from '../simulation/kube-api.ts'
import type { RolloutRequest } from '../src/spec/schema.ts'
import { waitUntil } from '../test/support/wait.ts'
import { isReady, PODS } from './applications.ts'
import { POOLS } from './pools.ts'

const APP = 'payments'
/** It moves in the second drain, when only the first node is changed. */
const NODES = { changed: 'w-1', first: 'w-2' }
/** As on a real kubelet. */
const BACK_OFF_MS = 10_000

/** A crash loop gets a fifth of this time. With the default, the demo would take four minutes. */
export const BAD_APP_SPEC: Partial<RolloutRequest> = { workloads: { timeout: '5m' } }

/** From its next start on, each machine lets the application crash. */
export function crashAfterResize({ cloud, kubelets, machines }: SimulatedCluster): void {
  for (const { name } of machines)
    cloud.onRequest({ call: 'start', machine: name }, () => {
      const failingApps = cloud.machine(name).offering === 'large' ? [APP] : []
      kubelets.script(name, { failingApps, backOffMs: BACK_OFF_MS })
    })
}

export function crashOnNewPool({ kubelets }: SimulatedCluster): void {
  for (const name of POOLS.new) kubelets.script(name, { failingApps: [APP], backOffMs: BACK_OFF_MS })
}

/** A single replica that cannot start first. */
export async function addBadApp(api: KubeApi): Promise<void> {
  const labels = { app: APP }
  const prefers = (node: string, weight: number): object => ({
    weight,
    preference: { matchExpressions: [{ key: 'kubernetes.io/hostname', operator: 'In', values: [node] }] },
  })
  const preferred = [prefers(NODES.first, 100), prefers(NODES.changed, 50)]
  const spec = {
    affinity: { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: preferred } },
    terminationGracePeriodSeconds: 1,
    containers: [{ name: APP, image: APP }],
  }
  await api.ok('POST', '/apis/apps/v1/namespaces/shop/statefulsets', {
    metadata: { name: APP },
    spec: {
      replicas: 1,
      serviceName: APP,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec },
    },
  })
  const runs = async (): Promise<boolean> => (await api.list(`${PODS}?labelSelector=app=${APP}`)).some(isReady)
  await waitUntil(runs, { for: `the pod of ${APP}` })
}
