import { writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { run } from '../../../scripts/cache.mjs'
import { type ClusterPrograms, ensureClusterPrograms, type Upgrade } from '../../../scripts/cluster-programs.mjs'
import type { SimulatedCloud } from '../../../simulation/cloud/cloud.js'
import { type SimulatedHost, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.js'
import { KubeApi, type KubeObject } from '../../../simulation/kube-api.js'
import { waitUntil } from '../wait.js'
import { ADMIN, Credentials } from './credentials.js'
import { startHostCloud } from './host-cloud.js'
import { setUpControlPlane, setUpNode } from './host-setup.js'
import { objectsOf, type Workload } from './workloads.js'

export const NODES: readonly string[] = ['w-1', 'w-2', 'w-3']
const CONTROL_PLANE = 'c-1'

/** Options of `waitUntil` for the real cluster, which is slow on a busy machine. */
export const PATIENTLY = { timeoutMs: 240_000, everyMs: 500 } as const

export function isReady({ status }: KubeObject): boolean {
  const conditions: { type: string; status: string }[] = status.conditions ?? []
  return conditions.some((condition) => condition.type === 'Ready' && condition.status === 'True')
}

/** A control plane and three nodes with a real kubelet, kube-proxy and containerd. See docs/real-cluster.md. */
export class RealCluster {
  readonly hosts: SimulatedHosts
  readonly cloud: SimulatedCloud
  readonly programs: ClusterPrograms
  readonly controlPlane: SimulatedHost
  readonly nodes: readonly SimulatedHost[]
  readonly credentials: Credentials
  readonly api: KubeApi
  readonly #workloads: Workload[] = []

  private constructor(hosts: SimulatedHosts, cloud: SimulatedCloud, programs: ClusterPrograms) {
    this.hosts = hosts
    this.cloud = cloud
    this.programs = programs
    this.controlPlane = hosts.host(CONTROL_PLANE)
    this.nodes = NODES.map((name) => hosts.host(name))
    this.credentials = new Credentials(this.controlPlane.address, NODES)
    this.api = new KubeApi(this.credentials.accessOf(ADMIN))
  }

  /** Resolves when all nodes accept pods. */
  static async start(versions: Upgrade): Promise<RealCluster> {
    if (process.env.NODEROLL_ISOLATED === undefined)
      throw new Error('the real cluster needs its own network; run this test with npm run test:cluster')
    const programs = await ensureClusterPrograms(versions)
    const hosts = await SimulatedHosts.start([...NODES, CONTROL_PLANE], programs.packages, { kubelets: true })
    const cluster = new RealCluster(hosts, await startHostCloud(hosts, NODES), programs)
    try {
      await cluster.#setUp()
      return cluster
    } catch (cause) {
      const logs = await cluster.logs().finally(() => cluster.close())
      throw new Error(`the real cluster did not start\n${logs}`, { cause })
    }
  }

  async #setUp(): Promise<void> {
    await writeFile(join(this.hosts.folder, 'admin.conf'), this.credentials.kubeconfigOf(ADMIN))
    await setUpControlPlane(this.controlPlane, this)
    const isServing = async () => (await this.api.call('GET', '/readyz')).status === 200
    await waitUntil(isServing, { for: 'the API server', ...PATIENTLY })
    await Promise.all(this.nodes.map((host) => setUpNode(host, this.cloud.machine(host.name).providerId, this)))
    await this.untilNodesAcceptPods()
  }

  async untilNodesAcceptPods(): Promise<void> {
    const acceptsPods = (node: KubeObject) => isReady(node) && node.spec.taints === undefined
    const allAcceptPods = async () => (await this.nodeObjects()).filter(acceptsPods).length === NODES.length
    await waitUntil(allAcceptPods, { for: 'the nodes', ...PATIENTLY })
  }

  async close(): Promise<void> {
    this.api.close()
    await this.cloud.close()
    await this.hosts.close()
  }

  /** Runs kubectl as an administrator, and returns its output. */
  kubectl(...args: string[]): Promise<string> {
    const env = { HOME: this.hosts.folder, KUBECONFIG: join(this.hosts.folder, 'admin.conf') }
    return run(join(this.programs.kubectl, 'kubectl'), args, { env })
  }

  nodeObjects(): Promise<KubeObject[]> {
    return this.api.list('/api/v1/nodes')
  }

  podsOf({ name }: Workload): Promise<KubeObject[]> {
    return this.api.list(`/api/v1/namespaces/default/pods?labelSelector=app=${name}`)
  }

  /** Creates workloads, and waits until their pods are Ready. */
  async deploy(workloads: readonly Workload[]): Promise<void> {
    const file = join(this.hosts.folder, 'workloads.json')
    await writeFile(file, JSON.stringify({ apiVersion: 'v1', kind: 'List', items: workloads.flatMap(objectsOf) }))
    await this.kubectl('create', '--validate=false', '--filename', file)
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
      const wanted = workload.replicas === 'everyNode' ? NODES.length : workload.replicas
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
