import type { SimulatedCluster } from '../simulation/cluster.ts'
import type { SimulatedHosts } from '../simulation/hosts/simulated-hosts.ts'
import type { KubeObject } from '../simulation/kube-api.ts'
import { watchLoop } from '../simulation/kubelets/watch-loop.ts'
import type { RolloutRequest } from '../src/spec/schema.ts'
import { startHosts } from '../test/support/ssh/start-hosts.ts'
import { waitUntil } from '../test/support/wait.ts'
import { BenchBed } from './bed.ts'
import { DEPLOYMENTS, deploy } from './deployment.ts'
import { printStepTimes } from './step-times.ts'

const PODS_PER_WORKER = 2
const GRACE_SECONDS = 1

export interface Measured {
  readonly seconds: number
  /** The mean time for which a node was cordoned. */
  readonly outOfServiceSeconds: number
}

/** Hosts with a real systemd, whose simulated kubelets report to a real control plane. */
export class HostCluster {
  readonly bed: BenchBed
  readonly hosts: SimulatedHosts
  readonly #cluster: SimulatedCluster

  private constructor(bed: BenchBed, hosts: SimulatedHosts, cluster: SimulatedCluster) {
    this.bed = bed
    this.hosts = hosts
    this.#cluster = cluster
  }

  static async start(workers: number): Promise<HostCluster> {
    const hosts = await startHosts(Array.from({ length: workers }, (_, index) => `w-${index + 1}`))
    Object.assign(process.env, hosts.environment)
    const bed = await BenchBed.open()
    const cluster = await bed.startCluster({ workers, displayName: (name) => name })
    await cluster.kubelets.runOn(hosts.hosts)
    return new HostCluster(bed, hosts, cluster)
  }

  /** Runs a rollout that must change all hosts. Returns the duration in seconds. */
  async roll(job: Partial<RolloutRequest>): Promise<number> {
    const nodes = this.hosts.hosts.map(({ name, address }) => `${name}=${address}`)
    const spec = await this.bed.specOf({ machines: { provider: 'ssh', nodes }, ...job })
    const { seconds, result } = await this.bed.roll(spec, 'hosts')
    await printStepTimes(this.bed.client, 'hosts')
    const { length } = this.hosts.hosts
    if (result.done.count !== length) throw new Error(`${result.done.count} of ${length} hosts were changed`)
    return seconds
  }

  /** Runs a tool, which returns its duration. Each tool gets new pods, because a drain leaves them unevenly spread. */
  async measure(tool: () => Promise<number>): Promise<Measured> {
    const { api } = this.bed.kube
    const nodes = this.hosts.hosts.length
    await deploy(api, 'bench', nodes * PODS_PER_WORKER, {
      terminationGracePeriodSeconds: GRACE_SECONDS,
    })
    const cordonedAt = new Map<string, number>()
    const times: number[] = []
    const onChange = (_: string, { metadata: { name }, spec }: KubeObject): void => {
      const since = cordonedAt.get(name)
      if (spec.unschedulable) cordonedAt.set(name, since ?? performance.now())
      else if (since !== undefined && cordonedAt.delete(name)) times.push((performance.now() - since) / 1000)
    }
    const stop = new AbortController()
    const watching = watchLoop(api, '/api/v1/nodes', {}, { onList: () => undefined, onChange }, stop.signal)
    const seconds = await tool()
    await waitUntil(() => times.length === nodes, { for: `one cordon and uncordon of each of ${nodes} nodes` })
    stop.abort()
    await watching
    await api.ok('DELETE', `${DEPLOYMENTS}/bench`)
    const pods = () => api.list('/api/v1/namespaces/default/pods')
    await waitUntil(async () => (await pods()).length === 0, { for: 'the deletion of all pods' })
    return { seconds, outOfServiceSeconds: times.reduce((sum, one) => sum + one) / nodes }
  }

  async close(): Promise<void> {
    await this.#cluster.close({ deleteNodes: true })
    await this.bed.close()
    await this.hosts.close()
  }
}
