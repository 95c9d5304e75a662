import { hasStatus, type KubeApi } from '../kube-api.ts'

const LEASES = '/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases'
const LEASE_SECONDS = 40

/**
 * Renews the node's Lease, which the node lifecycle controller checks. Ignores errors, because the next renewal follows
 * soon.
 */
export async function renewLease(api: KubeApi, nodeName: string, nodeUid: string): Promise<void> {
  // The API server accepts `renewTime` only with microseconds, but `toISOString` returns milliseconds.
  const renewTime = new Date().toISOString().replace('Z', '000Z')
  try {
    await api.ok('PATCH', `${LEASES}/${nodeName}`, { spec: { renewTime } })
  } catch (error) {
    if (hasStatus(error, 404)) await create(api, nodeName, nodeUid, renewTime).catch(() => undefined)
  }
}

async function create(api: KubeApi, nodeName: string, nodeUid: string, renewTime: string): Promise<void> {
  await api.ok('POST', LEASES, {
    apiVersion: 'coordination.k8s.io/v1',
    kind: 'Lease',
    metadata: {
      name: nodeName,
      namespace: 'kube-node-lease',
      ownerReferences: [{ apiVersion: 'v1', kind: 'Node', name: nodeName, uid: nodeUid }],
    },
    spec: { holderIdentity: nodeName, leaseDurationSeconds: LEASE_SECONDS, renewTime },
  })
}
