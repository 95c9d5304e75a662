import { randomUUID } from 'node:crypto'
import { SimulatedCloud } from '../simulation/cloud/cloud.ts'
import type { SimulatedMachine, SimulatedOffering } from '../simulation/cloud/cloud-state.ts'
import type { KubeObject } from '../simulation/kube-api.ts'
import type { ControlPlane } from '../test/support/kubernetes/control-plane.ts'
import { waitUntil } from '../test/support/wait.ts'
import { conditions, realNode, sizeOf } from './large-objects.ts'
import {
  budget,
  daemonSet,
  REPLICAS,
  readyOn,
  readyPod,
  readyWorkload,
  service,
  WHOLE_BUDGET,
} from './large-workloads.ts'
import { type NewObject, storeInEtcd } from './store-in-etcd.ts'

const NODES = '/api/v1/nodes'
const [CORE, APPS, POLICY] = ['/api/v1', '/apis/apps/v1', '/apis/policy/v1']
const DAEMON_SETS = ['network', 'logs', 'metrics']
const AGENTS = 'agents'
const APPS_PER_NAMESPACE = 20
/** This many nodes in a row share no workload, so that a rollout can drain them together. */
export const INDEPENDENT_NODES = 5
/** The cluster grows in steps of this many nodes. Each step has its own Deployments. */
export const NODES_PER_STEP = REPLICAS * INDEPENDENT_NODES

interface App {
  readonly name: string
  /** Each has one of its pods. */
  readonly nodes: readonly SimulatedMachine[]
}

/**
 * Creates Nodes, workloads and pods on a control plane without controllers. Also does the work of kubelets and
 * controllers: updates Nodes when their machines stop or start, and replaces evicted pods.
 */
export class LargeCluster {
  readonly cloud = new SimulatedCloud()
  readonly name: string
  readonly machines: SimulatedMachine[] = []
  readonly #kube: ControlPlane
  readonly #ended = new AbortController()
  readonly #state = new Map<string, string>()
  readonly #withBudget = new Set<string>()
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
    await this.#addNamespace(AGENTS)
    for (const name of DAEMON_SETS) await this.#kube.api.ok('POST', pathOf(APPS, AGENTS, 'daemonsets'), daemonSet(name))
  }

  async close(): Promise<void> {
    this.#ended.abort()
    await this.cloud.close()
  }

  /** Increases the number of nodes to `nodes`. Each new node gets `podsPerNode` pods, with those of DaemonSets. */
  async growTo(nodes: number, podsPerNode: number): Promise<void> {
    while (this.machines.length < nodes) await this.#grow(podsPerNode)
    for (const name of DAEMON_SETS)
      await this.#kube.api.ok('PATCH', pathOf(APPS, AGENTS, `daemonsets/${name}/status`), { status: readyOn(nodes) })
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
    const nodes = added.map((machine) => realNode(machine, this.#offeringOf(machine)))
    await storeInEtcd(this.#kube, NODES, 'minions', nodes)
    const apps = Array.from({ length: (podsPerNode - DAEMON_SETS.length) * INDEPENDENT_NODES }, (_, app) => ({
      name: `app-${before}-${app}`,
      nodes: added.filter((_, node) => (app - node) % INDEPENDENT_NODES === 0),
    }))
    for (let at = 0; at < apps.length; at += APPS_PER_NAMESPACE)
      await this.#addTeam(`team-${before}-${at}`, apps.slice(at, at + APPS_PER_NAMESPACE))
    const agents = added.flatMap(({ name }) => DAEMON_SETS.map((app) => readyPod('DaemonSet', app, name)))
    await this.#store(CORE, AGENTS, 'pods', agents)
    const last = pathOf(CORE, AGENTS, `pods/${agents.at(-1)?.metadata.name}?resourceVersion=0`)
    await waitUntil(() => this.#kube.api.ok('GET', last), { for: 'the cache of the API server' })
  }

  /** Each Deployment has a Service, and every second one has a budget. */
  async #addTeam(namespace: string, apps: readonly App[]): Promise<void> {
    const names = apps.map(({ name }) => name)
    const guarded = names.filter((_, at) => at % 2 === 0)
    for (const name of guarded) this.#withBudget.add(name)
    await this.#addNamespace(namespace)
    for (const kind of ['Deployment', 'ReplicaSet'] as const) {
      const workloads = names.map((name) => readyWorkload(kind, name))
      await this.#store(APPS, namespace, `${kind.toLowerCase()}s`, workloads)
    }
    await this.#store(POLICY, namespace, 'poddisruptionbudgets', guarded.map(budget))
    await this.#store(CORE, namespace, 'services', names.map(service))
    const pods = apps.flatMap(({ name, nodes }) => nodes.map((node) => readyPod('ReplicaSet', name, node.name)))
    await this.#store(CORE, namespace, 'pods', pods)
  }

  async #addNamespace(name: string): Promise<void> {
    await this.#kube.api.ok('POST', `${CORE}/namespaces`, { metadata: { name } })
    await this.#kube.api.ok('POST', pathOf(CORE, name, 'serviceaccounts'), { metadata: { name: 'default' } })
  }

  #store(group: string, namespace: string, plural: string, objects: readonly NewObject[]): Promise<void> {
    const key = `${plural === 'services' ? 'services/specs' : plural}/${namespace}`
    return storeInEtcd(this.#kube, pathOf(group, namespace, plural), key, objects)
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
    const path = `/api/v1/pods?fieldSelector=spec.nodeName%3D${node}&resourceVersion=0`
    while (!signal.aborted) {
      try {
        for await (const { object } of this.#kube.api.watch(path, signal)) await this.#replaceIfEvicted(object)
      } catch (error) {
        if (!signal.aborted) throw error
      }
    }
  }

  async #replaceIfEvicted({ metadata }: KubeObject): Promise<void> {
    if (metadata.deletionTimestamp === undefined || this.#replaced.has(metadata.name)) return
    this.#replaced.add(metadata.name)
    const { api } = this.#kube
    const { namespace = '', labels: { app = '' } = {} } = metadata
    const pods = pathOf(CORE, namespace, 'pods')
    const pod = readyPod('ReplicaSet', app, this.#emptiest[this.#replaced.size % this.#emptiest.length] ?? '')
    await api.ok('POST', pods, pod)
    await api.ok('PATCH', `${pods}/${pod.metadata.name}/status`, { status: pod.status })
    if (this.#withBudget.has(app))
      await api.ok('PATCH', pathOf(POLICY, namespace, `poddisruptionbudgets/${app}/status`), { status: WHOLE_BUDGET })
    await api.call('DELETE', `${pods}/${metadata.name}?gracePeriodSeconds=0`)
  }
}

function pathOf(group: string, namespace: string, rest: string): string {
  return `${group}/namespaces/${namespace}/${rest}`
}
