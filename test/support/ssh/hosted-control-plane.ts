import { existsSync } from 'node:fs'
import { appendFile, copyFile, cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { stringify } from 'yaml'
import { ensureControlPlane } from '../../../scripts/programs/control-plane.mjs'
import type { SimulatedHost, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import { apiServerReady, type ControlPlaneAccess, ControlPlaneClient } from '../kubernetes/control-plane.ts'
import { CONTROLLER_MANAGER, writeFiles } from '../kubernetes/control-plane-files.ts'
import type { ControlPlanePart } from '../kubernetes/embedded-control-plane.ts'
import { kubeconfigText } from '../kubernetes/kubeconfig.ts'
import { FILES, HEALTH, ROLES, type Role, type Service, UNITS } from './hosted-units.ts'
import { startHosts } from './start-hosts.ts'

/** The names of the hosts in each role. */
type Layout = Readonly<Record<Role, readonly string[]>>

/** Two hosts run both etcd and an API server. */
const SIX_HOSTS: Layout = {
  etcd: ['cp-1', 'cp-2', 'cp-3'],
  masters: ['cp-1', 'cp-2'],
  nodes: ['w-1', 'w-2', 'w-3'],
}

/** Releases do not contain these programs, because copying and hashing 200 MB for each host needs much CPU time. */
const LARGE: readonly Service[] = ['kube-apiserver', 'kube-controller-manager']
/** The folder with the large programs on each host. */
const LIBRARY = '/usr/local/lib'

/**
 * A cluster as the project kubernetes-the-right-way installs it. On six hosts, etcd, the control plane and containerd
 * are systemd services. The kubelets are simulated.
 */
export class HostedControlPlane extends ControlPlaneClient {
  readonly apiServer = NO_PROCESS
  readonly etcd = NO_PROCESS
  readonly controllerManager = NO_PROCESS
  readonly scheduler = NO_PROCESS
  readonly hosts: SimulatedHosts
  /** The folder with the inventory and the release. */
  readonly folder: string
  readonly #programs: string
  readonly #layout: Layout

  private constructor(access: ControlPlaneAccess, hosts: SimulatedHosts, programs: string, layout: Layout) {
    super(access)
    this.#layout = layout
    this.hosts = hosts
    this.folder = access.folder
    this.#programs = programs
  }

  static async start(layout = SIX_HOSTS): Promise<HostedControlPlane> {
    const names = [...new Set(Object.values(layout).flat())]
    const [{ dir, version }, hosts, folder] = await Promise.all([
      ensureControlPlane(),
      startHosts(names),
      mkdtemp(join(tmpdir(), 'noderoll-hosted-')),
    ])
    const addressesOf = (role: Role) => layout[role].map((name) => hosts.host(name).address)
    const users = [{ name: 'kubelet', groups: ['system:masters'] }, 'noderoll']
    const files = await writeFiles(folder, users, addressesOf('masters'))
    const manager = { server: 'https://127.0.0.1:6443', ca: files.ca, user: CONTROLLER_MANAGER }
    const token = files.tokens[CONTROLLER_MANAGER] ?? ''
    await writeFile(join(folder, 'controller-manager.kubeconfig'), kubeconfigText({ ...manager, token }))
    const variables = {
      etcd_cluster: layout.etcd.map((name) => `${name}=http://${hosts.host(name).address}:2380`).join(','),
      etcd_servers: addressesOf('etcd')
        .map((address) => `http://${address}:2379`)
        .join(','),
    }
    await writeFile(join(folder, 'hosts.ini'), inventory(hosts.hosts, layout, variables))
    const urls = addressesOf('masters').map((address) => `https://${address}:6443`)
    const access = { name: 'hosted', url: urls[0] ?? '', urls, ca: files.ca, tokens: files.tokens, folder, version }
    const plane = new HostedControlPlane(
      { ...access, auditLog: files.auditLog, kubectl: join(dir, 'kubectl') },
      hosts,
      dir,
      layout,
    )
    await Promise.all(hosts.hosts.map((host) => plane.#install(host, variables)))
    await Promise.all(urls.map((url) => apiServerReady(plane.apiOf('admin', url))))
    return plane
  }

  get adminToken(): string {
    return this.token('admin')
  }

  addressesOf(role: Role): string[] {
    return this.#layout[role].map((name) => this.hosts.host(name).address)
  }

  /** Returns the `etcd` section of a spec. */
  etcdAccess() {
    const named = (role: Role, url: (address: string) => string) =>
      this.#layout[role].map((name) => `${name}=${url(this.hosts.host(name).address)}`)
    return {
      provider: 'etcd',
      members: named('etcd', (address) => `http://${address}:2379`),
      apiServers: named('masters', (address) => `https://${address}:6443`),
      apiServerCaFile: join(this.folder, 'apiserver.crt'),
    }
  }

  /**
   * Writes a release in which every program has a new checksum, and returns the folder of the release. `versions` are
   * the versions to write to `services.yaml`. By default, this file contains no versions.
   */
  async newRelease(versions: Readonly<Partial<Record<Service, string>>> = {}): Promise<string> {
    const release = join(this.folder, 'release')
    await mkdir(release, { recursive: true })
    const roles = Object.entries(ROLES).map(async ([role, services]) => {
      const entries = services.map(async (name) => {
        await this.#writeProgram(name, join(release, name))
        await appendFile(join(release, name), `# version ${performance.now()}`)
        await writeFile(join(release, `${name}.service`), UNITS[name])
        const files = [
          { from: name, to: `/usr/local/bin/${name}`, mode: '0755' },
          { from: `${name}.service`, to: `/etc/systemd/system/${name}.service`, template: true },
        ]
        const command = HEALTH[name]
        const version = versions[name]
        const given = version === undefined ? {} : { version }
        return [
          name,
          { ...given, files, health: { delay: 0.5, period: 1, ...(command === undefined ? {} : { command }) } },
        ]
      })
      return [role, Object.fromEntries(await Promise.all(entries))]
    })
    await writeFile(join(release, 'services.yaml'), stringify(Object.fromEntries(await Promise.all(roles))))
    return release
  }

  /** Returns the host whose service noderoll has updated, but not verified yet. */
  updating(service: Service): SimulatedHost | undefined {
    return this.hosts.hosts.find(({ root }) => existsSync(join(root, 'var/lib/noderoll', service, 'trial')))
  }

  /** Returns systemd's ids of the current runs of all services. An id changes when its service restarts. */
  async runs(): Promise<string[]> {
    const command = `systemctl show -p InvocationID --value ${Object.values(ROLES).flat().join(' ')}`
    return Promise.all(this.hosts.hosts.map((host) => host.run(command)))
  }

  async stop(): Promise<void> {
    this.close()
    await this.hosts.close()
    await rm(this.folder, { recursive: true, force: true })
  }

  /** Installs and starts the services of a host without noderoll. */
  async #install(host: SimulatedHost, variables: Readonly<Record<string, string>>): Promise<void> {
    const roles = (Object.keys(ROLES) as Role[]).filter((role) => this.#layout[role].includes(host.name))
    const services = roles.flatMap((role) => ROLES[role])
    await cp(this.folder, join(host.root, FILES), { recursive: true })
    for (const name of services) {
      await this.#writeProgram(name, join(host.root, 'usr/local/bin', name))
      if (LARGE.includes(name)) await copyFile(join(this.#programs, name), join(host.root, LIBRARY, name))
      const values: Record<string, string> = { ...variables, inventory_hostname: host.name, ansible_host: host.address }
      const unit = UNITS[name].replace(/\{\{ (\w+) \}\}/g, (_, key: string) => values[key] ?? '')
      await writeFile(join(host.root, 'etc/systemd/system', `${name}.service`), unit)
    }
    // Without these links, the services would not start after a power loss.
    const wants = '/etc/systemd/system/multi-user.target.wants'
    const links = services.map((name) => `ln -s ../${name}.service ${wants}`)
    await host.run(`${links.join('; ')}; systemctl daemon-reload; systemctl start --no-block ${services.join(' ')}`)
  }

  /** Writes the program of a service. For large programs, writes a short script that runs the program in `LIBRARY`. */
  async #writeProgram(name: Service, path: string): Promise<void> {
    if (LARGE.includes(name)) {
      await writeFile(path, `#!/bin/sh\nexec ${LIBRARY}/${name} "$@"\n`, { mode: 0o755 })
      return
    }
    const [host] = this.hosts.hosts
    const program = name === 'containerd' ? join(host?.root ?? '', 'usr/bin/containerd') : join(this.#programs, name)
    await copyFile(program, path)
  }
}

function inventory(
  hosts: readonly SimulatedHost[],
  layout: Layout,
  variables: Readonly<Record<string, string>>,
): string {
  return [
    ...hosts.map(({ name, address }) => `${name} ansible_host=${address}`),
    ...Object.entries(layout).flatMap(([role, names]) => [`[${role}]`, ...names]),
    '[all:vars]',
    ...Object.entries(variables).map(([name, value]) => `${name}=${value}`),
  ].join('\n')
}

/** Checks continuously how many of these servers accept connections, and remembers the smallest number. */
export class LowestCount {
  readonly #addresses: readonly string[]
  readonly #port: number
  readonly #stopped = new AbortController()
  readonly #ended: Promise<void>
  #lowest = Number.POSITIVE_INFINITY

  constructor(addresses: readonly string[], port: number) {
    this.#addresses = addresses
    this.#port = port
    this.#ended = this.#count()
  }

  async stop(): Promise<number> {
    this.#stopped.abort()
    await this.#ended
    return this.#lowest
  }

  async #count(): Promise<void> {
    while (!this.#stopped.signal.aborted) {
      const up = await Promise.all(this.#addresses.map((host) => accepts(host, this.#port)))
      this.#lowest = Math.min(this.#lowest, up.filter(Boolean).length)
      await new Promise((resolve) => setTimeout(resolve, 100))
    }
  }
}

function accepts(host: string, port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port, timeout: 1_000 })
    const end = (answer: boolean) => () => {
      socket.destroy()
      resolve(answer)
    }
    socket.on('connect', end(true)).on('error', end(false)).on('timeout', end(false))
  })
}

/** Tests cannot pause, kill or restart these services, because the services run on the simulated hosts. */
const NO_PROCESS: ControlPlanePart = {
  name: 'a service on a host',
  get pid(): number {
    throw new Error('this control plane runs on hosts')
  },
  pause: () => undefined,
  resume: () => undefined,
  kill: async () => undefined,
  restart: async () => undefined,
}
