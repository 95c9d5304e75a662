import { join } from 'node:path'
import { ExampleRelease, type ExampleServices } from '../simulation/hosts/example-release.js'
import { play, whileDrained } from './ansible.js'
import { figure } from './figure.js'
import { HostCluster, type Role } from './host-cluster.js'
import { sized } from './size.js'

// Updates the services of nine hosts. At most one host of each role is down at the same time. Compares the duration
// with the same update by `ansible-playbook`.
const ALL_ROLES: [Role, string[]][] = [
  ['etcd', ['etcd']],
  ['masters', ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler']],
  ['nodes', ['containerd', 'kubelet', 'kube-proxy']],
]
const ROLES = sized<[Role, string[]][]>({ full: ALL_ROLES, tiny: [['nodes', ['kube-proxy']]] })
/** Size of each program in bytes. The etcd program has about this size. */
const BYTES = sized({ full: 20_000_000, tiny: 0 })
/** The playbook also continues after the first successful check. */
const HEALTH = { delay: 0, interval: 0.1, period: 0 }

const cluster = await HostCluster.start(
  sized({ full: { etcd: 3, masters: 3, nodes: 3 }, tiny: { etcd: 0, masters: 0, nodes: 2 } }),
)
const { hosts } = cluster
const release = await ExampleRelease.create()

async function install(version: string): Promise<void> {
  const services = ([role, list]: [string, readonly string[]]): [string, ExampleServices] => [
    role,
    Object.fromEntries(list.map((name) => [name, { version, extraBytes: BYTES, health: HEALTH }])),
  ]
  await release.install(Object.fromEntries(ROLES.map(services)))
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
      changes.push({ role: name.charAt(0), host: name, at: Number(at), isDown: what === 'Stopping' })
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

/** Copies the files to the hosts of a role in parallel. Then restarts the services of one host at a time. */
function playbook(): object[] {
  const copy = ROLES.map(([role, services]) => ({
    hosts: role,
    tasks: services.flatMap((name) => [
      { copy: { src: join(release.folder, name), dest: `/usr/local/bin/${name}`, mode: '0755' } },
      { copy: { src: join(release.folder, `${name}.service`), dest: `/etc/systemd/system/${name}.service` } },
    ]),
  }))
  const restart = ROLES.map(([role, services]) => {
    const tasks = services.flatMap((name) => [
      { systemd: { name, state: 'restarted', daemon_reload: true } },
      { command: `systemctl is-active ${name}`, register: 'state', until: 'state.rc == 0', retries: 30, delay: 1 },
    ])
    return { hosts: role, serial: 1, tasks: role === 'etcd' ? tasks : whileDrained(tasks) }
  })
  return [...copy, ...restart]
}

async function measure(name: string, version: string, tool: () => Promise<number>): Promise<number> {
  await install(version)
  const beganAt = now()
  const { seconds } = await cluster.measure(tool)
  figure('services', `${name}_seconds`, seconds, 's')
  figure('services', `${name}_hosts_down_at_once`, await mostDown(beganAt), 'hosts')
  return seconds
}

await install('1')
for (const [role, services] of ROLES)
  await Promise.all(cluster.roles[role].map((name) => release.startOn(hosts.host(name), services)))
const noderoll = await measure('noderoll', '2', () => cluster.roll({ release: release.folder }))
const ansible = await measure('ansible', '3', () => play(cluster, playbook()))
figure('services', 'speedup', ansible / noderoll, 'ratio')

await cluster.close()
await release.remove()
