import type { SimulatedCluster } from '../simulation/cluster.ts'
import { KubeApi, type KubeApiAccess } from '../simulation/kube-api.ts'
import type { RolloutRequest } from '../src/spec/schema.ts'

const CANARY = 'w-1'
const HEALTHY_SECONDS = 4

export const CANARY_SPEC: Partial<RolloutRequest> = {
  stages: [{ nodes: 1, soak: '1h' }],
  onSoakFailure: 'undo',
  checkInterval: '2s',
}

/** With the new size, the canary passes its verification, and fails some seconds later. Returns a function to stop. */
export function failInSoak({ cloud, kubelets }: SimulatedCluster, kubernetes: KubeApiAccess): () => void {
  const api = new KubeApi(kubernetes)
  let seconds = 0
  const timer = setInterval(async () => {
    const node = await api.ok('GET', `/api/v1/nodes/${CANARY}`).catch(() => null)
    const servesWithNewSize = cloud.machine(CANARY).offering === 'large' && node !== null && !node.spec.unschedulable
    if (servesWithNewSize && ++seconds === HEALTHY_SECONDS) kubelets.script(CANARY, { neverReady: true })
  }, 1000)
  cloud.onRequest({ call: 'start', machine: CANARY }, () => {
    seconds = 0
    kubelets.script(CANARY, { neverReady: false })
  })
  return () => {
    clearInterval(timer)
    api.close()
  }
}
