import { ExampleRelease, type ExampleServices } from '../simulation/hosts/example-release.js'
import { startHosts } from '../test/support/ssh/start-hosts.js'
import { type Services, updateWithAnsible } from './ansible.js'
import { BenchBed } from './bed.js'
import { figure } from './figure.js'
import { sized } from './size.js'

// Updates the services of nine hosts. At most one host of each role is down at the same time. Compares the duration
// with the same update by `ansible-playbook`.
const ALL_ROLES: Services = {
  etcd: ['etcd'],
  masters: ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler'],
  nodes: ['containerd', 'kubelet', 'kube-proxy'],
}
const ROLES = sized<Services>({ full: ALL_ROLES, tiny: { nodes: ['kube-proxy'] } })
/** Size of each program in bytes. The etcd program has about this size. */
const BYTES = sized({ full: 20_000_000, tiny: 0 })
const HEALTH = { delay: 0, interval: 0.1, period: 0 }

const names = Object.keys(ROLES).flatMap((role) => [1, 2, 3].map((number) => `${role}-${number}`))
const hosts = await startHosts(names)
Object.assign(process.env, hosts.environment)
const release = await ExampleRelease.create()

async function install(version: string): Promise<void> {
  const services = ([role, list]: [string, readonly string[]]): [string, ExampleServices] => [
    role,
    Object.fromEntries(list.map((name) => [name, { version, extraBytes: BYTES, health: HEALTH }])),
  ]
  await release.install(Object.fromEntries(Object.entries(ROLES).map(services)))
}

/** Returns the maximum number of hosts of one role that were down at the same time. Reads the journals of the hosts. */
async function mostDown(sinceMicroseconds: number): Promise<number> {
  const changes: { role: string; host: string; at: number; isDown: boolean }[] = []
  for (const { name } of hosts.hosts) {
    const lines = await hosts.host(name).run('journalctl -q -o json _PID=1')
    for (const line of lines.split('\n')) {
      const { MESSAGE, __MONOTONIC_TIMESTAMP: at } = JSON.parse(line)
      const [, what] = /^(Stopping|Started) (?:etcd|kube|containerd)/.exec(MESSAGE) ?? []
      if (what === undefined || Number(at) < sinceMicroseconds) continue
      changes.push({ role: name.slice(0, -2), host: name, at: Number(at), isDown: what === 'Stopping' })
    }
  }
  const down = new Map<string, Set<string>>()
  let most = 0
  for (const { role, host, isDown } of changes.sort((a, b) => a.at - b.at)) {
    const ofRole = down.get(role) ?? new Set()
    down.set(role, ofRole)
    if (isDown) ofRole.add(host)
    else ofRole.delete(host)
    most = Math.max(most, ofRole.size)
  }
  return most
}

const now = () => Number(process.hrtime.bigint() / 1000n)

const bed = await BenchBed.open('embedded')
const cluster = await bed.startCluster({
  workers: 3,
  ...sized({ full: { etcd: 3, control: 3 }, tiny: {} }),
  displayName: (name) => name,
})
await cluster.kubelets.runOn(hosts.hosts.map(({ name, ids, booted }) => ({ name: machineNameOf(name), ids, booted })))
const lists = Object.keys(ROLES).map((role) => [
  role,
  hosts.hosts
    .filter(({ name }) => name.startsWith(role))
    .map(({ name, address }) => `${machineNameOf(name)}=${address}`),
])

/** Returns the name of the simulated machine, for example `w-1` for the host `nodes-1`. */
function machineNameOf(name: string): string {
  return name.replace('etcd', 'e').replace('masters', 'c').replace('nodes', 'w')
}

const spec = await bed.specOf({
  machines: { provider: 'ssh', ...Object.fromEntries(lists), release: release.folder },
  etcd: { provider: 'simulated', ...cluster.access },
})

await install('1')
await bed.roll(spec, 'first')
await install('2')
const beganAt = now()
const { seconds, result } = await bed.roll(spec, 'second')
if (result.done.count !== names.length) throw new Error(`${result.done.count} of ${names.length} hosts were updated`)
figure('services', 'noderoll_seconds', seconds, 's')
figure('services', 'noderoll_hosts_down_at_once', await mostDown(beganAt), 'hosts')

await install('3')
const ansibleAt = now()
const ansible = await updateWithAnsible(hosts, release.folder, ROLES)
figure('services', 'ansible_seconds', ansible, 's')
figure('services', 'ansible_hosts_down_at_once', await mostDown(ansibleAt), 'hosts')
figure('services', 'speedup', ansible / seconds, 'ratio')

await cluster.close({ deleteNodes: true })
await bed.close()
await hosts.close()
await release.remove()
