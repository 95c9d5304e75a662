import type { KubeApi } from './kube-api.ts'

/** All distributions give their DNS pods and their Service this label. */
export const DNS_LABELS = { 'k8s-app': 'kube-dns' }

export async function createDnsService(api: KubeApi): Promise<void> {
  await api.ok('POST', '/api/v1/namespaces/kube-system/services', {
    metadata: { name: 'kube-dns', labels: DNS_LABELS },
    spec: { clusterIP: '10.96.0.10', selector: DNS_LABELS, ports: [{ port: 53, protocol: 'UDP' }] },
  })
}

export async function createDnsPods(api: KubeApi): Promise<void> {
  const labels = { app: 'coredns', ...DNS_LABELS }
  const spec = { terminationGracePeriodSeconds: 0, containers: [{ name: 'coredns', image: 'coredns' }] }
  await api.ok('POST', '/apis/apps/v1/namespaces/kube-system/deployments', {
    metadata: { name: 'coredns' },
    spec: { replicas: 2, selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  })
}
