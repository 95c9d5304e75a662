import { onTestFinished } from 'vitest'
import type { KubeApi } from '../../../simulation/kube-api.ts'

export const EXCLUDED = 'node.kubernetes.io/exclude-from-external-load-balancers'
const SERVICES = '/api/v1/namespaces/default/services'

/** Gives the pods of `app` a Service of the type LoadBalancer, until the test ends. */
export async function addBalancedService(
  api: KubeApi,
  app: string,
  externalTrafficPolicy: 'Local' | 'Cluster',
): Promise<void> {
  const spec = { type: 'LoadBalancer', externalTrafficPolicy, selector: { app }, ports: [{ port: 80 }] }
  await api.ok('POST', SERVICES, { metadata: { name: app }, spec })
  onTestFinished(async () => void (await api.call('DELETE', `${SERVICES}/${app}`)))
}

/** Does the work of a cloud controller. */
export async function provisionBalancer(api: KubeApi, service: string): Promise<void> {
  const status = { loadBalancer: { ingress: [{ hostname: `${service}.example.com` }] } }
  await api.ok('PATCH', `${SERVICES}/${service}/status`, { status })
}

export async function isExcluded(api: KubeApi, node: string): Promise<boolean> {
  return EXCLUDED in ((await api.ok('GET', `/api/v1/nodes/${node}`)).metadata.labels ?? {})
}
