import type { KubeApi } from '../../../simulation/kube-api.ts'

const PODS = '/api/v1/namespaces/kube-system/pods'

/** Gives the simulated static pod of an API server the address that kubeadm notes, and these arguments. */
export async function describeApiServer(api: KubeApi, node: string, url: string, ...args: string[]): Promise<void> {
  const name = `kube-apiserver-${node}`
  const { metadata, spec } = await api.ok('GET', `${PODS}/${name}`)
  const annotations = {
    ...metadata.annotations,
    'kubeadm.kubernetes.io/kube-apiserver.advertise-address.endpoint': new URL(url).host,
  }
  spec.containers[0].command = ['kube-apiserver', ...args]
  await api.ok('DELETE', `${PODS}/${name}`, { gracePeriodSeconds: 0 })
  await api.ok('POST', PODS, {
    metadata: { ...metadata, uid: undefined, resourceVersion: undefined, annotations },
    spec,
  })
}
