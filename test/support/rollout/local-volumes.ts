import type { KubeApi } from '../../../simulation/kube-api.ts'

/** Returns a PersistentVolume with a claim of the same name. `spec` adds or replaces fields. */
export function aVolume(name: string, spec: object): object {
  const common = { accessModes: ['ReadWriteOnce'], capacity: { storage: '1Gi' }, storageClassName: 'fast' }
  return { metadata: { name }, spec: { ...common, claimRef: { namespace: 'shop', name }, ...spec } }
}

/** Returns the node affinity of a volume. */
export function onlyWhere(key: string, value: string, by = 'matchExpressions'): object {
  return { nodeAffinity: { required: { nodeSelectorTerms: [{ [by]: [{ key, operator: 'In', values: [value] }] }] } } }
}

export async function addLocalVolume(api: KubeApi, name: string, node: string): Promise<void> {
  const spec = { local: { path: '/var/lib/db' }, ...onlyWhere('kubernetes.io/hostname', node) }
  await api.ok('POST', '/api/v1/persistentvolumes', aVolume(name, spec))
}
