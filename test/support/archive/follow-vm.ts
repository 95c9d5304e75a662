import { setTimeout as sleep } from 'node:timers/promises'
import type { SimulatedCluster } from '../../../simulation/cluster.ts'

export interface VmState {
  readonly isRunning: boolean
  /** The size of the simulated machine that matches the VM. */
  readonly offering: string
}

/** During `job`, the first simulated machine follows a VM that has no kubelet. Its Node then stands for that VM. */
export async function followingVm<T>(
  { cloud, machines: [machine] }: SimulatedCluster,
  read: () => Promise<VmState>,
  job: () => Promise<T>,
): Promise<T> {
  let hasEnded = false
  const follow = async (): Promise<void> => {
    for (; machine && !hasEnded; await sleep(300)) {
      const { isRunning, offering } = await read()
      if (machine.operation !== null) continue
      const isResized = offering !== machine.offering
      if (machine.power === 'running') {
        if (!isRunning || isResized) cloud.act(machine.name, { kind: 'stop' })
      } else if (isRunning) cloud.act(machine.name, isResized ? { kind: 'setOffering', offering } : { kind: 'start' })
    }
  }
  const result = job().finally(() => {
    hasEnded = true
  })
  return (await Promise.all([result, follow()]))[0]
}
