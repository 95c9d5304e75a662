import { cpus } from 'node:os'
import { SimulatedCloud } from '../../../simulation/cloud/cloud.ts'
import type { SimulatedMachine } from '../../../simulation/cloud/cloud-state.ts'
import type { SimulatedHost, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'

export const CLUSTER = 'real'

/** The offerings differ only in memory, because each kubelet finds all CPUs of this machine. */
export const MEMORY_MIB = { small: 4096, large: 8192 } as const
export type Offering = keyof typeof MEMORY_MIB

/** Longer than any test: a stop or start ends when the host has done it. */
const NEVER_MS = 86_400_000

/** Starts a simulated cloud whose machines are these hosts. They have the offering `small`. */
export async function startHostCloud(hosts: SimulatedHosts, names: readonly string[]): Promise<SimulatedCloud> {
  const cloud = new SimulatedCloud({
    offerings: Object.entries(MEMORY_MIB).map(([name, memoryMiB]) => ({ name, memoryMiB, cpu: cpus().length })),
    delays: { stopMs: NEVER_MS, startMs: NEVER_MS },
  })
  for (const name of names) {
    cloud.addMachine({ cluster: CLUSTER, name, type: 'worker', offering: 'small' })
    await hosts.host(name).setMemory(MEMORY_MIB.small)
  }
  cloud.machineChanges.subscribe((machine) => {
    const { operation, power, name } = machine
    if (operation === null || (power !== 'stopping' && power !== 'starting')) return
    void switchPower(hosts.host(name), machine).then(() => cloud.finishOperation(operation))
  })
  await cloud.start()
  return cloud
}

async function switchPower(host: SimulatedHost, { power, offering }: SimulatedMachine): Promise<void> {
  if (power === 'stopping') return host.shutDown()
  await host.setMemory(MEMORY_MIB[offering as Offering])
  await host.boot()
}
