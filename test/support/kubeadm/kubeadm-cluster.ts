import { writeFile } from 'node:fs/promises'
import { ensureKubeadmPrograms, type KubeadmPrograms } from '../../../scripts/programs/kubeadm/programs.mjs'
import type { PackageRepository } from '../../../simulation/hosts/packages/package-repository.ts'
import { type SimulatedHost, SimulatedHosts } from '../../../simulation/hosts/simulated-hosts.ts'
import { KubeApi, type KubeObject } from '../../../simulation/kube-api.ts'
import { Cluster, isReady, PATIENTLY, requireIsolation } from '../cluster/cluster.ts'
import { startRepository } from '../ssh/start-repository.ts'
import { waitUntil } from '../wait.ts'
import { bootstrap } from './bootstrap.ts'
import { SYSTEM_PACKAGE, setUpBalancer, setUpNode, startKubeProxy } from './host-setup.ts'
import { Mirror } from './mirror.ts'

export const CONTROL_NODES: readonly string[] = ['c-1', 'c-2', 'c-3']
export const WORKERS: readonly string[] = ['w-1', 'w-2']
const BALANCER = 'balancer'

/** A cluster that kubeadm has built. By default, it has three control nodes with stacked etcd, and two workers. */
export class KubeadmCluster extends Cluster {
  readonly hosts: SimulatedHosts
  readonly programs: KubeadmPrograms
  readonly mirror: Mirror
  readonly updates: PackageRepository
  readonly controlNodes: readonly SimulatedHost[]
  readonly nodes: readonly SimulatedHost[]
  /** The host of the load balancer. */
  readonly client: SimulatedHost
  #api: KubeApi | undefined

  private constructor(
    hosts: SimulatedHosts,
    programs: KubeadmPrograms,
    mirror: Mirror,
    updates: PackageRepository,
    names: readonly string[],
  ) {
    super()
    this.hosts = hosts
    this.programs = programs
    this.mirror = mirror
    this.updates = updates
    this.controlNodes = names.filter((name) => CONTROL_NODES.includes(name)).map((name) => hosts.host(name))
    this.nodes = names.map((name) => hosts.host(name))
    this.client = hosts.host(BALANCER)
  }

  /** Resolves when all pods of the system are Ready. */
  static async start(
    names: readonly string[] = [...CONTROL_NODES, ...WORKERS],
    upgrade?: KubeadmPrograms['upgrade'],
  ): Promise<KubeadmCluster> {
    requireIsolation()
    const programs = await ensureKubeadmPrograms(upgrade)
    const hosts = await SimulatedHosts.start([...names, BALANCER], programs.packages, {
      kubelets: true,
    })
    const mirror = await Mirror.start(hosts.ownAddress, programs)
    const cluster = new KubeadmCluster(hosts, programs, mirror, await startRepository(hosts, 'apt'), names)
    try {
      await cluster.#setUp()
      return cluster
    } catch (cause) {
      const logs = await cluster.logs().finally(() => cluster.close())
      throw new Error(`the kubeadm cluster did not start\n${logs}`, { cause })
    }
  }

  async #setUp(): Promise<void> {
    await this.updates.publish([{ name: SYSTEM_PACKAGE, version: '1' }])
    await Promise.all([setUpBalancer(this.client, this), ...this.nodes.map((host) => setUpNode(host, this))])
    const endpoint = `${this.client.address}:6443`
    await bootstrap(
      this.controlNodes,
      this.nodes.filter(({ name }) => WORKERS.includes(name)),
      endpoint,
      this.programs.upgrade.from,
    )

    const kubeconfig = await this.readFromControlNode('/etc/kubernetes/admin.conf')
    await writeFile(this.kubeconfig, kubeconfig, { mode: 0o600 })
    await this.kubectl('create', 'serviceaccount', 'tests')
    await this.kubectl(
      'create',
      'clusterrolebinding',
      'tests',
      '--clusterrole=cluster-admin',
      '--serviceaccount=default:tests',
    )
    const token = await this.kubectl('create', 'token', 'tests', '--duration=24h')
    const ca = await this.readFromControlNode('/etc/kubernetes/pki/ca.crt')
    this.#api = new KubeApi({ url: `https://${endpoint}`, ca, token })
    await startKubeProxy(this.client, kubeconfig, WORKERS[0] ?? '')
    await waitUntil(async () => (await this.systemPods()).every(isReady), {
      for: 'the pods of the system',
      ...PATIENTLY,
    })
  }

  get api(): KubeApi {
    if (this.#api === undefined) throw new Error('the cluster has no API server yet')
    return this.#api
  }

  /** With a name, each request also needs an answer of CoreDNS. */
  override addressOf({ metadata }: KubeObject): string {
    return `${metadata.name}.${metadata.namespace}.svc.cluster.local.`
  }

  systemPods(): Promise<KubeObject[]> {
    return this.api.list('/api/v1/namespaces/kube-system/pods?fieldSelector=status.phase!=Succeeded')
  }

  readFromControlNode(path: string): Promise<string> {
    return this.hosts.host(CONTROL_NODES[0] ?? '').run(`cat ${path}`)
  }

  async close(): Promise<void> {
    this.#api?.close()
    await Promise.all([this.mirror.close(), this.updates.close()])
    await this.hosts.close()
  }
}
