import { setTimeout as sleep } from 'node:timers/promises'
import type { SimulatedCluster } from '../../../simulation/cluster.ts'
import type { TestPlatform } from './platform.ts'

type Vms = Pick<TestPlatform, 'states'>

/** Each simulated machine follows the power and the size of the VM with its name, until you call the result. */
export function followVms(cluster: SimulatedCluster, vms: Vms): () => Promise<void> {
  const ended = new AbortController()
  const following = follow(cluster, vms, ended.signal)
  return () => {
    ended.abort()
    return following
  }
}

async function follow({ cloud, machines }: SimulatedCluster, vms: Vms, ended: AbortSignal): Promise<void> {
  for (; !ended.aborted; await sleep(100)) {
    const states = await vms.states()
    for (const { name, power, offering, operation } of machines) {
      const [status, size = ''] = states[name]?.split(' ') ?? []
      if (operation !== null || (status === power && size === offering)) continue
      if (power === 'running') cloud.act(name, { kind: 'stop' })
      else cloud.act(name, size === offering ? { kind: 'start' } : { kind: 'setOffering', offering: size })
    }
  }
}
