import { randomUUID } from 'node:crypto'
import { SimulatedCloud } from '../simulation/cloud/cloud.js'
import type { SimulatedMachine, SimulatedOffering } from '../simulation/cloud/cloud-state.js'
import { KubeApi, type KubeObject } from '../simulation/kube-api.js'
import type { ControlPlane } from '../test/support/kubernetes/control-plane.js'
import { waitUntil } from '../test/support/wait.js'
import { conditions, readyPod, readyWorkload, realNode, sizeOf } from './large-objects.js'
import { storeInEtcd } from './store-in-etcd.js'

const NODES = '/api/v1/nodes'
const PODS = '/api/v1/namespaces/default/pods'
const APPS = '/apis/apps/v1/namespaces/default'
const REPLICAS = 10
/** This many nodes in a row share no workload, so that a rollout can drain them together. */
export const INDEPENDENT_NODES = 5
/** The cluster grows in steps of this many nodes. Each step has its own Deployments. */
export const NODES_PER_STEP = REPLICAS * INDEPENDENT_NODES

/**
 * Creates Nodes, Deployments and pods on a control plane without controllers. Also does the work of kubelets and
 * controllers: updates Nodes when their machines stop or start, and replaces evicted pods.
 */
export class LargeCluster {
  readonly cloud = new SimulatedCloud()
  readonly name: string
  readonly machines: SimulatedMachine[] = []
  readonly #kube: ControlPlane
  readonly #ended = new AbortController()
  readonly #state = new Map<string, string>()
  readonly #replaced = new Set<string>()
  /** The nodes that get new pods. Like the scheduler, this prefers the empty nodes that have just restarted. */
  #emptiest = ['w-1']

  constructor(name: string, kube: ControlPlane) {
    this.name = name
    this.#kube = kube
  }

  async start(): Promise<void> {
    await this.cloud.start()
    this.cloud.machineChanges.subscribe((machine) => void this.#follow(machine))
  }

  async close(): Promise<void> {
    this.#ended.abort()
    await this.cloud.close()
  }

  /** Increases the number of nodes to `nodes`. Each new node gets `podsPerNode` pods. */
  async growTo(nodes: number, podsPerNode: number): Promise<void> {
    while (this.machines.length < nodes) await this.#grow(podsPerNode)
  }

  /** Gives a running machine another size, so that the next rollout changes it. */
  async makeOutOfDate(machine: SimulatedMachine, offering: string): Promise<void> {
    machine.offering = offering
    await this.#report(machine, sizeOf(this.#offeringOf(machine)))
    void this.#replaceEvictedPods(machine.name)
  }

  async #grow(podsPerNode: number): Promise<void> {
    const before = this.machines.length
    const added = Array.from({ length: NODES_PER_STEP }, (_, index) =>
      this.cloud.addMachine({ cluster: this.name, name: `w-${before + index + 1}`, type: 'worker', offering: 'large' }),
    )
    for (const { id, power } of added) this.#state.set(id, power)
    this.machines.push(...added)
    const apps = Array.from({ length: podsPerNode * INDEPENDENT_NODES }, (_, index) => `app-${before}-${index}`)
    const pods = added.flatMap(({ name }, node) =>
      apps.filter((_, app) => (app - node) % INDEPENDENT_NODES === 0).map((app) => readyPod(app, name)),
    )
    const nodes = added.map((machine) => realNode(machine, this.#offeringOf(machine)))
    await storeInEtcd(this.#kube, NODES, 'minions', nodes)
    for (const kind of ['Deployment', 'ReplicaSet'] as const) {
      const plural = `${kind.toLowerCase()}s`
      const workloads = apps.map((app) => readyWorkload(kind, app, REPLICAS))
      await storeInEtcd(this.#kube, `${APPS}/${plural}`, `${plural}/default`, workloads)
    }
    await storeInEtcd(this.#kube, PODS, 'pods/default', pods)
    await waitUntil(() => this.#kube.api.ok('GET', `${PODS}/${pods.at(-1)?.metadata.name}?resourceVersion=0`), {
      for: 'the cache of the API server',
    })
  }

  #offeringOf(machine: SimulatedMachine): SimulatedOffering {
    const offering = this.cloud.state.offerings.find(({ name }) => name === machine.offering)
    if (offering === undefined) throw new Error(`the simulated cloud has no offering ${machine.offering}`)
    return offering
  }

  async #report({ name }: SimulatedMachine, status: object): Promise<void> {
    await this.#kube.api.ok('PATCH', `${NODES}/${name}/status`, { status })
  }

  /** Updates the status of a Node after its machine has stopped or started, as a kubelet would. */
  async #follow(machine: SimulatedMachine): Promise<void> {
    const before = this.#state.get(machine.id)
    this.#state.set(machine.id, machine.power)
    const isUp = machine.power === 'running'
    if (before === undefined || before === machine.power || (!isUp && before !== 'running')) return
    const booted = isUp ? { nodeInfo: { bootID: randomUUID() }, ...sizeOf(this.#offeringOf(machine)) } : {}
    await this.#report(machine, { conditions: conditions(isUp), ...booted })
    if (isUp) this.#emptiest = [...this.#emptiest, machine.name].slice(-INDEPENDENT_NODES)
  }

  async #replaceEvictedPods(node: string): Promise<void> {
    const { signal } = this.#ended
    // A client has a limited number of connections. If the watches shared one client, they would block its requests.
    const watcher = new KubeApi(this.#kube.accessOf('admin'))
    const path = `/api/v1/pods?fieldSelector=spec.nodeName%3D${node}&resourceVersion=0`
    while (!signal.aborted) {
      try {
        for await (const { object } of watcher.watch(path, signal)) await this.#replaceIfEvicted(object)
      } catch (error) {
        if (!signal.aborted) throw error
      }
    }
    watcher.close()
  }

  async #replaceIfEvicted({ metadata }: KubeObject): Promise<void> {
    if (metadata.deletionTimestamp === undefined || this.#replaced.has(metadata.name)) return
    this.#replaced.add(metadata.name)
    const { api } = this.#kube
    const pod = readyPod(metadata.labels?.app ?? '', this.#emptiest[this.#replaced.size % this.#emptiest.length] ?? '')
    await api.ok('POST', PODS, pod)
    await api.ok('PATCH', `${PODS}/${pod.metadata.name}/status`, { status: pod.status })
    await api.call('DELETE', `${PODS}/${metadata.name}?gracePeriodSeconds=0`)
  }
}
