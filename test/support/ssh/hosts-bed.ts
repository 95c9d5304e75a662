import { ExampleRelease } from '../../../simulation/hosts/example-release.ts'
import type { SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import type { RolloutRequest } from '../../../src/spec/schema.ts'
import type { RolloutBed, RolloutEnd } from '../rollout/rollout-bed.ts'
import { type HostSystem, startHosts } from './start-hosts.ts'

export interface HostNames {
  readonly etcd?: readonly string[]
  readonly masters?: readonly string[]
  readonly nodes?: readonly string[]
}

/** Runs rollouts on hosts with a real systemd. Their kubelets are simulated. */
export class HostsBed {
  readonly bed: RolloutBed
  hosts!: SimulatedHosts
  release!: ExampleRelease
  #names: HostNames = {}
  readonly #system: HostSystem | undefined

  constructor(bed: RolloutBed, system?: HostSystem) {
    this.#system = system
    this.bed = bed
  }

  /** Starts the hosts, and a Node for each of w-1, w-2 and so on in `nodes`. From three hosts on, c-1… get Nodes too. */
  async start(names: HostNames): Promise<void> {
    this.#names = names
    const all = new Set([...(names.etcd ?? []), ...(names.masters ?? []), ...(names.nodes ?? [])])
    const servers = [...all].filter((name) => name.startsWith('c-')).length
    const workers = names.nodes?.filter((name) => !name.startsWith('c-')).length ?? 0
    const [hosts, release] = await Promise.all([
      startHosts([...all], this.#system),
      ExampleRelease.create(),
      this.bed.startCluster({ workers, control: servers < 3 ? 0 : servers, kubelets: { leaseRenewMs: 300 } }),
    ])
    this.hosts = hosts
    this.release = release
    Object.assign(process.env, hosts.environment)
    const { close } = this.bed.cluster
    this.bed.cluster = {
      ...this.bed.cluster,
      close: async (how) => {
        await Promise.all([hosts.close(), release.remove()])
        await close(how)
      },
    }
    await this.bed.cluster.kubelets.runOn(hosts.hosts)
  }

  spec(changes: Partial<RolloutRequest> = {}, options: Readonly<Record<string, string | number | string[]>> = {}) {
    const inSpec = (names: readonly string[] = []) => names.map((name) => `${name}=${this.hosts.host(name).address}`)
    const lists = Object.entries(this.#names).map(([role, names]) => [role, inSpec(names)])
    const machines = { provider: 'ssh', ...Object.fromEntries(lists), release: this.release.folder, ...options }
    return this.bed.spec({ machines, ...changes })
  }

  async roll(changes?: Partial<RolloutRequest>, options?: Parameters<HostsBed['spec']>[1]): Promise<RolloutEnd> {
    return this.bed.endOf(await this.bed.start(this.spec(changes, options)))
  }

  /** Returns the services of a host in the order in which systemd has started them. */
  async startOrder(name: string): Promise<string[]> {
    const lines = await this.hosts.host(name).run("journalctl -q -o cat _PID=1 | grep '^Started '")
    return [...lines.matchAll(/^Started (kubelet|containerd|kube-proxy)\b/gm)].map(([, service = '']) => service)
  }

  /** Returns when a service has started, in milliseconds. All hosts use the same clock. */
  async startedAt(service: string, name: string): Promise<number> {
    const property = 'ExecMainStartTimestampMonotonic'
    return Number(await this.hosts.host(name).run(`systemctl show -p ${property} --value ${service}`)) / 1000
  }

  /** Returns how often systemd has started a service on each host since the host was created. */
  async starts(service: string, names: readonly string[] = this.#names.nodes ?? []): Promise<number[]> {
    return Promise.all(
      names.map(async (name) => {
        const lines = await this.hosts.host(name).run(`journalctl -q -o cat -u ${service} | grep -c '^Started ' || :`)
        return Number(lines)
      }),
    )
  }
}
