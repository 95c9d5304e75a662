import { writeFile } from 'node:fs/promises'
import {
  type ClusterPrograms,
  ensureClusterPrograms,
  type Upgrade,
} from '../../../scripts/programs/cluster-programs.mjs'
import type { SimulatedCloud } from '../../../simulation/cloud/cloud.ts'
import { type SimulatedHost, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import { KubeApi, type KubeObject } from '../../../simulation/kube-api.ts'
import { waitUntil } from '../wait.ts'
import { Cluster, isReady, PATIENTLY, requireIsolation } from './cluster.ts'
import { ADMIN, Credentials } from './credentials.ts'
import { startHostCloud } from './host-cloud.ts'
import { setUpControlPlane, setUpNode } from './host-setup.ts'

export { isReady, PATIENTLY }

export const NODES: readonly string[] = ['w-1', 'w-2', 'w-3']
const CONTROL_PLANE = 'c-1'

/** A control plane and nodes with a real kubelet, kube-proxy and containerd. See test/cluster/README.md. */
export class RealCluster extends Cluster {
  readonly hosts: SimulatedHosts
  readonly cloud: SimulatedCloud
  readonly programs: ClusterPrograms
  readonly controlPlane: SimulatedHost
  readonly client: SimulatedHost
  readonly nodes: readonly SimulatedHost[]
  readonly credentials: Credentials
  readonly api: KubeApi

  private constructor(
    hosts: SimulatedHosts,
    cloud: SimulatedCloud,
    programs: ClusterPrograms,
    names: readonly string[],
  ) {
    super()
    this.hosts = hosts
    this.cloud = cloud
    this.programs = programs
    this.controlPlane = hosts.host(CONTROL_PLANE)
    this.client = this.controlPlane
    this.nodes = names.map((name) => hosts.host(name))
    this.credentials = new Credentials(this.controlPlane.address, names)
    this.api = new KubeApi(this.credentials.accessOf(ADMIN))
  }

  /** Resolves when all nodes accept pods. */
  static async start(versions: Upgrade, names: readonly string[] = NODES): Promise<RealCluster> {
    requireIsolation()
    const programs = await ensureClusterPrograms(versions)
    const hosts = await SimulatedHosts.start([...names, CONTROL_PLANE], programs.packages, { kubelets: true })
    const cluster = new RealCluster(hosts, await startHostCloud(hosts, names), programs, names)
    try {
      await cluster.#setUp()
      return cluster
    } catch (cause) {
      const logs = await cluster.logs().finally(() => cluster.close())
      throw new Error(`the real cluster did not start\n${logs}`, { cause })
    }
  }

  async #setUp(): Promise<void> {
    await writeFile(this.kubeconfig, this.credentials.kubeconfigOf(ADMIN))
    await setUpControlPlane(this.controlPlane, this)
    const isServing = async () => (await this.api.call('GET', '/readyz')).status === 200
    await waitUntil(isServing, { for: 'the API server', ...PATIENTLY })
    await Promise.all(this.nodes.map((host) => setUpNode(host, this.cloud.machine(host.name).providerId, this)))
    await this.untilNodesAcceptPods()
  }

  async untilNodesAcceptPods(): Promise<void> {
    const acceptsPods = (node: KubeObject) => isReady(node) && node.spec.taints === undefined
    const allAcceptPods = async () => (await this.nodeObjects()).filter(acceptsPods).length === this.nodes.length
    await waitUntil(allAcceptPods, { for: 'the nodes', ...PATIENTLY })
  }

  async close(): Promise<void> {
    this.api.close()
    await this.cloud.close()
    await this.hosts.close()
  }
}
