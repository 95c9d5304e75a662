import type { KubeApi } from '../simulation/kube-api.ts'
import { waitUntil } from '../test/support/wait.ts'

export const DEPLOYMENTS = '/apis/apps/v1/namespaces/default/deployments'

interface PodSettings {
  readonly terminationGracePeriodSeconds: number
  readonly nodeSelector?: Readonly<Record<string, string>>
}

/** Creates a Deployment and waits until all its pods are ready. */
export async function deploy(api: KubeApi, name: string, replicas: number, pods: PodSettings): Promise<void> {
  const labels = { app: name }
  const spec = { ...pods, automountServiceAccountToken: false, containers: [{ name: 'main', image: 'bench' }] }
  await api.ok('POST', DEPLOYMENTS, {
    metadata: { name },
    spec: { replicas, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  })
  const isReady = async (): Promise<boolean> => {
    const { status } = await api.ok<{ status: { readyReplicas?: number } }>('GET', `${DEPLOYMENTS}/${name}`)
    return status.readyReplicas === replicas
  }
  await waitUntil(isReady, { for: `the pods of ${name}`, timeoutMs: 120_000, everyMs: 100 })
}
