import { startSimulatedCluster } from '../simulation/cluster.ts'
import type { ExamplePackage } from '../simulation/hosts/packages/package-format.ts'
import { startHosts } from '../test/support/ssh/start-hosts.ts'
import { startRepository } from '../test/support/ssh/start-repository.ts'
import type { Cleanup } from './cleanup.ts'
import { inventoryOf } from './hosts.ts'
import type { DemoMachines, DemoMachinesOptions } from './machines.ts'

const INSTALLED: readonly ExamplePackage[] = [
  { name: 'linux-image-generic', version: '6.1.1' },
  { name: 'openssl', version: '3.0.1' },
  { name: 'kubelet', version: '1.33.4' },
]

const UPDATES: readonly ExamplePackage[] = [
  { name: 'linux-image-generic', version: '6.1.2', after: 'touch /run/reboot-required' },
  { name: 'openssl', version: '3.0.2' },
  { name: 'kubelet', version: '1.34.3' },
]

/** Starts hosts with a real systemd and a real apt. Their repository has updates, which are empty packages. */
export async function hostsToPatch(options: DemoMachinesOptions, cleanup: Cleanup): Promise<DemoMachines> {
  const machines = await startSimulatedCluster({ ...options, kubelets: { leaseRenewMs: 1_000 } })
  cleanup.add(() => machines.close())
  const hosts = await cleanup.open(() => startHosts(machines.machines.map(({ name }) => name)))
  await machines.kubelets.runOn(hosts.hosts)
  const repository = await cleanup.open(() => startRepository(hosts, 'apt'))
  await repository.publish(INSTALLED)
  const names = INSTALLED.map(({ name }) => name)
  await Promise.all(hosts.hosts.map((host) => repository.installOn(host, names)))
  await repository.publish(UPDATES)
  return {
    url: machines.access.url,
    variables: hosts.environment,
    example: 'add task: patch',
    tasks: ['patch'],
    spec: {
      machines: { provider: 'ssh', ...inventoryOf(hosts), serial_nodes: 2 },
      etcd: { provider: 'simulated', ...machines.access },
      task: 'patch',
    },
  }
}
