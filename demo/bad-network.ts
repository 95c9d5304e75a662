import type { SimulatedCluster } from '../simulation/cluster.ts'
import { BLOCKED_OVERLAY } from '../simulation/kubelets/test-pod.ts'

/** From its next start on, each resized machine has a firewall that blocks the overlay network. */
export function cutOffAfterResize({ cloud, kubelets, machines }: SimulatedCluster): void {
  for (const { name } of machines)
    cloud.onRequest({ call: 'start', machine: name }, () => {
      kubelets.script(name, { brokenPaths: cloud.machine(name).offering === 'large' ? BLOCKED_OVERLAY : [] })
    })
}
