import { startSimulatedCluster } from '../simulation/cluster.ts'
import { ExampleRelease, type ExampleServices } from '../simulation/hosts/example-release.ts'
import type { SimulatedHosts } from '../simulation/hosts/simulated-hosts.ts'
import { startHosts } from '../test/support/ssh/start-hosts.ts'
import type { Cleanup } from './cleanup.ts'
import type { DemoMachines, DemoMachinesOptions } from './machines.ts'

const SERVICES = {
  etcd: ['etcd'],
  masters: ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'],
  nodes: ['containerd', 'kubelet'],
}
const HEALTH = { delay: 0.2, interval: 0.2, period: 0.5 }

/** Starts hosts with a real systemd and a real SSH server. Small programs run instead of the Kubernetes services. */
export async function sshHosts(options: DemoMachinesOptions, cleanup: Cleanup): Promise<DemoMachines> {
  const machines = await startSimulatedCluster({ ...options, kubelets: { leaseRenewMs: 1_000 } })
  cleanup.add(() => machines.close())
  const names = machines.machines.map(({ name }) => name)
  const hosts = await cleanup.open(() => startHosts(names))
  const release = await ExampleRelease.create()
  cleanup.add(() => release.remove())
  await machines.kubelets.runOn(hosts.hosts)
  await release.install(servicesOf('1'))
  const started = hosts.hosts.map((host) =>
    release.startOn(host, isControl(host.name) ? [...SERVICES.etcd, ...SERVICES.masters] : SERVICES.nodes),
  )
  await Promise.all(started)
  await release.install(servicesOf('2'))
  return {
    url: machines.access.url,
    variables: hosts.environment,
    example: `add to machines: release: ${release.folder}`,
    files: [release.folder],
    spec: {
      machines: { provider: 'ssh', ...inventoryOf(hosts), release: release.folder, serial_nodes: 2 },
      etcd: { provider: 'simulated', ...machines.access },
    },
  }
}

export function inventoryOf({ hosts }: SimulatedHosts): Readonly<Record<keyof typeof SERVICES, string[]>> {
  const all = hosts.map(({ name, address }) => `${name}=${address}`)
  return { etcd: all.filter(isControl), masters: all.filter(isControl), nodes: all.filter((one) => !isControl(one)) }
}

function isControl(name: string): boolean {
  return name.startsWith('c-')
}

function servicesOf(version: string): Readonly<Record<string, ExampleServices>> {
  const roles = Object.entries(SERVICES).map(([role, names]) => [
    role,
    Object.fromEntries(names.map((name) => [name, { version, health: HEALTH }])),
  ])
  return Object.fromEntries(roles)
}
