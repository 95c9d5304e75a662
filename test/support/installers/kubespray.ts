import { onTestFinished } from 'vitest'
import type { SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import { describeApiServer } from '../kubernetes/kubeadm-pods.ts'
import { RolloutBed } from '../rollout/rollout-bed.ts'
import { HostedControlPlane } from '../ssh/hosted-control-plane.ts'
import { usersSetup } from '../ssh/users-setup.ts'
import type { Installed } from './first-user.ts'
import { startOnHetzner } from './layout.ts'

/**
 * Kubespray with two control nodes. etcd is a service of systemd, and its third member runs on w-1. These three hosts
 * have real servers, and follow the power of their VMs. w-2 is larger.
 */
export async function startKubespray(): Promise<Installed & { readonly hosts: SimulatedHosts }> {
  const masters = ['c-1', 'c-2']
  const kube = await HostedControlPlane.start({ etcd: [...masters, 'w-1'], masters, nodes: [] })
  onTestFinished(() => kube.stop())
  const { hosts } = kube
  const bed = await RolloutBed.open({ controlPlane: kube, judgesItself: true })
  onTestFinished(() => bed.close())
  onTestFinished(() => bed.cluster?.close())
  const members = Object.fromEntries(hosts.hosts.map(({ name, address }) => [name, { ip: address, etcd: null }]))
  const platform = await startOnHetzner(bed, { ...members, 'w-2': { offering: 'cx43' } })
  await bed.cluster.kubelets.runOn(hosts.hosts)
  const servers = `--etcd-servers=${kube.addressesOf('etcd').map((address) => `http://${address}:2379`)}`
  for (const name of masters)
    await describeApiServer(kube.api, name, `https://${hosts.host(name).address}:6443`, servers)
  let switched: Promise<unknown> = Promise.resolve()
  bed.cluster.cloud.machineChanges.subscribe(({ name, power }) => {
    const host = hosts.hosts.find((one) => one.name === name)
    if (host) switched = switched.then(async () => (power === 'running' ? host.isOn || host.boot() : host.cutPower()))
  })
  const login = await usersSetup(`User root\nIdentityFile ${hosts.keyFile}\nUserKnownHostsFile ${hosts.knownHostsFile}`)
  return { bed, platform, hosts, env: { ...login, KUBECONFIG: await kube.kubeconfigFile('admin') } }
}
