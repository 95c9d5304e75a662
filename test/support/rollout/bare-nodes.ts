import type { KubeApi, KubeObject } from '../../../simulation/kube-api.ts'

export const NODES = '/api/v1/nodes'

/** Creates a Node object without a machine or a kubelet. */
export async function addNode(api: KubeApi, name: string): Promise<KubeObject> {
  return await api.ok('POST', NODES, { metadata: { name } })
}
