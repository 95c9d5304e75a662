import { readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { run } from '../../../scripts/cache.mjs'
import type { SimulatedHost, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import type { KubeApi, KubeObject } from '../../../simulation/kube-api.ts'
import { waitUntil } from '../wait.ts'
import { objectsOf, type Workload } from './workloads.ts'

/** Options of `waitUntil` for the real cluster, which is slow on a busy machine. */
export const PATIENTLY = { timeoutMs: 240_000, everyMs: 500 } as const

export function isReady({ status }: KubeObject): boolean {
  const conditions: { type: string; status: string }[] = status.conditions ?? []
  return conditions.some((condition) => condition.type === 'Ready' && condition.status === 'True')
}

export function requireIsolation(): void {
  if (process.env.NODEROLL_ISOLATED === undefined)
    throw new Error('the real cluster needs its own network; run this test with npm run test:cluster')
}

/** What tests do with every cluster of real kubelets, however its control plane runs. */
export abstract class Cluster {
  abstract readonly hosts: SimulatedHosts
  abstract readonly programs: { readonly kubectl: string }
  abstract readonly nodes: readonly SimulatedHost[]
  /** The host that sends requests to the Services. No rollout changes it. */
  abstract readonly client: SimulatedHost
  abstract readonly api: KubeApi
  readonly #workloads: Workload[] = []

  /** The kubeconfig file of an administrator. */
  get kubeconfig(): string {
    return join(this.hosts.folder, 'admin.conf')
  }

  /** Runs kubectl as an administrator, and returns its output. */
  kubectl(...args: string[]): Promise<string> {
    const env = { HOME: this.hosts.folder, KUBECONFIG: this.kubeconfig }
    return run(join(this.programs.kubectl, 'kubectl'), args, { env })
  }

  /** The name or address by which the client calls a Service. */
  addressOf(service: KubeObject): string {
    return service.status?.loadBalancer?.ingress?.[0]?.ip ?? service.spec.clusterIP
  }

  serviceOf({ name }: Workload): Promise<KubeObject> {
    return this.api.ok('GET', `/api/v1/namespaces/default/services/${name}`)
  }

  nodeObjects(): Promise<KubeObject[]> {
    return this.api.list('/api/v1/nodes')
  }

  /** Returns the memory that each kubelet reports. */
  async memoryMiB(): Promise<number[]> {
    const inMiB = (size: string): number =>
      Number.parseInt(size, 10) * 1024 ** (['Ki', 'Mi', 'Gi'].indexOf(size.slice(-2)) - 1)
    return (await this.nodeObjects()).map(({ status }) => inMiB(status.capacity.memory))
  }

  podsOf({ name }: Workload): Promise<KubeObject[]> {
    return this.api.list(`/api/v1/namespaces/default/pods?labelSelector=app=${name}`)
  }

  /** Gives each node the `image.tar` of this folder. */
  async importImage(folder: string): Promise<void> {
    const image = await readFile(join(folder, 'image.tar'))
    for (const host of this.nodes) {
      await host.write('/srv/image.tar', image)
      await host.run('ctr --namespace k8s.io images import /srv/image.tar && rm /srv/image.tar')
    }
  }

  /** Creates workloads for which no method waits, such as broken ones. */
  create(workloads: readonly Workload[]): Promise<void> {
    return this.createObjects(workloads.flatMap(objectsOf))
  }

  async createObjects(items: readonly object[]): Promise<void> {
    const file = join(this.hosts.folder, 'workloads.json')
    await writeFile(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }))
    await this.kubectl('create', '--validate=false', '--filename', file)
  }

  /** Creates workloads, and waits until their pods are Ready. */
  async deploy(workloads: readonly Workload[]): Promise<void> {
    await this.create(workloads)
    this.#workloads.push(...workloads)
    await this.untilWorkloadsRun()
  }

  /** Deletes all workloads, and waits until their pods have ended. */
  async deleteWorkloads(): Promise<void> {
    await this.kubectl('delete', 'deployments,daemonsets,services,pdb', '--selector=app', '--cascade=foreground')
    this.#workloads.length = 0
  }

  /** Returns the names of the workloads that have a pod too many, or too few Ready pods. */
  async unsettledWorkloads(): Promise<string[]> {
    const names: string[] = []
    for (const workload of this.#workloads) {
      const pods = (await this.podsOf(workload)).filter(({ metadata }) => metadata.deletionTimestamp === undefined)
      const wanted = workload.replicas === 'everyNode' ? this.nodes.length : workload.replicas
      if (pods.length !== wanted || !pods.every(isReady)) names.push(workload.name)
    }
    return names
  }

  async untilWorkloadsRun(): Promise<void> {
    await waitUntil(async () => (await this.unsettledWorkloads()).length === 0, { for: 'the workloads', ...PATIENTLY })
  }

  /** Returns the last errors in each host's journal. */
  async logs(): Promise<string> {
    const logs = this.hosts.hosts.map((host) =>
      host.run('journalctl -q | grep -Ei "error|fail" | tail -n 5 | cut -c 1-400').catch(String),
    )
    return (await Promise.all(logs)).join('\n')
  }
}
