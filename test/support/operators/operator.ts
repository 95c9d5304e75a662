import type { KubeApi, KubeObject } from '../../../simulation/kube-api.ts'

export type Api = Pick<KubeApi, 'call' | 'list'>

/** A stand-in for an operator. It has only the rules that decide a drain. */
export interface Operator {
  reconcile(api: Api): Promise<void>
}

export const PODS = podsIn('default')
export const BUDGETS = budgetsIn('default')
export const NODES = '/api/v1/nodes'

export function podsIn(namespace: string): string {
  return `/api/v1/namespaces/${namespace}/pods`
}

export function budgetsIn(namespace: string): string {
  return `/apis/policy/v1/namespaces/${namespace}/poddisruptionbudgets`
}

export function named(objects: readonly KubeObject[], name: string): KubeObject | undefined {
  return objects.find(({ metadata }) => metadata.name === name)
}

/** Creates a PersistentVolume with its claim. Returns the volumes of a pod that uses it. */
export async function networkVolume(
  api: Api,
  name: string,
  accessMode = 'ReadWriteOnce',
  namespace = 'default',
): Promise<object[]> {
  const shared = { accessModes: [accessMode], storageClassName: 'network' }
  const source =
    accessMode === 'ReadWriteOnce'
      ? { csi: { driver: 'driver.longhorn.io', volumeHandle: name } }
      : { nfs: { server: 'files.example', path: `/${name}` } }
  await api.call('POST', '/api/v1/persistentvolumes', {
    metadata: { name },
    spec: { ...shared, ...source, capacity: { storage: '1Gi' }, claimRef: { namespace, name } },
  })
  await api.call('POST', `/api/v1/namespaces/${namespace}/persistentvolumeclaims`, {
    metadata: { name },
    spec: { ...shared, volumeName: name, resources: { requests: { storage: '1Gi' } } },
  })
  return [{ name: 'data', persistentVolumeClaim: { claimName: name } }]
}
