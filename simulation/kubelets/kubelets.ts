import type { Changes } from '../changes.ts'
import type { SimulatedCloud } from '../cloud/cloud.ts'
import type { SimulatedMachine } from '../cloud/cloud-state.ts'
import { hasStatus, KubeApi, type KubeApiAccess } from '../kube-api.ts'
import { CloudController } from './cloud-controller.ts'
import { type HostIds, Kubelet, type KubeletWorld } from './kubelet.ts'
import type { KubeletScript } from './kubelet-script.ts'
import { NodeCache } from './node-cache.ts'
import { type NodeObject, readyOf } from './node-object.ts'
import type { PodObject } from './pod-object.ts'
import { Pods } from './pods.ts'
import { watchLoop } from './watch-loop.ts'

export interface SimulatedKubeletsOptions {
  readonly kubernetes: KubeApiAccess
  readonly cloud: SimulatedCloud
  readonly cluster: string
  /**
   * If true (the default), a node and its pods become NotReady as soon as the machine stops, as after a clean shutdown.
   * If false, the node lifecycle controller marks the node as NotReady after `--node-monitor-grace-period`.
   */
  readonly markNotReadyAtOnce?: boolean
  /**
   * Interval between renewals of each node's Lease. Default: 5 s. With 0, the kubelets write no Leases, and a node
   * lifecycle controller treats the nodes as dead.
   */
  readonly leaseRenewMs?: number
  readonly podsPerNode?: number
  /** How long the Node of a deleted scale set instance stays. Default: 0. On Azure, it is up to `AZURE_CACHE_MS`. */
  readonly nodeStaysMs?: number
}

/** A host with a real operating system, on which a simulated kubelet seems to run. */
export interface KubeletHost {
  readonly name: string
  readonly booted: Changes<HostIds>
  readonly ids: HostIds
}

const LEASE_RENEW_MS = 5_000
const READY_TIMEOUT_MS = 60_000

/**
 * Simulates the kubelets of a cloud's machines: they manage Node, Lease and Pod objects in any Kubernetes cluster. The
 * kubelets react to machine changes and watch events, and retry while the API server is unreachable.
 */
export class SimulatedKubelets {
  readonly #options: SimulatedKubeletsOptions
  readonly #api: KubeApi
  readonly #nodes = new NodeCache()
  readonly #pods: Pods
  readonly #controller: CloudController
  readonly #world: KubeletWorld
  readonly #kubelets = new Map<string, Kubelet>()
  readonly #closed = new AbortController()
  readonly #running: Promise<void>[] = []
  #leases: NodeJS.Timeout | undefined
  #unsubscribe: (() => void)[] = []

  constructor(options: SimulatedKubeletsOptions) {
    this.#options = options
    const { cloud, kubernetes, markNotReadyAtOnce = true } = options
    this.#api = new KubeApi(kubernetes)
    this.#controller = new CloudController(options.nodeStaysMs ?? 0)
    this.#pods = new Pods({
      api: this.#api,
      machine: (nodeName) => this.#kubelets.get(nodeName)?.machine,
      isUp: (nodeName) => this.#kubelets.get(nodeName)?.isUp ?? false,
      script: (nodeName) => this.#kubelet(nodeName).script,
      markNotReadyAtOnce,
    })
    this.#world = {
      api: this.#api,
      nodes: this.#nodes,
      podsPerNode: options.podsPerNode ?? 110,
      markNotReadyAtOnce,
      mustDeleteNode: (machine) =>
        this.#controller.mustDeleteNode(machine, cloud.state, () => this.#kubelets.get(machine.name)?.wake()),
      leases: (options.leaseRenewMs ?? LEASE_RENEW_MS) > 0,
      offering: (name) =>
        cloud.state.offerings.find((offering) => offering.name === name) ?? { name, cpu: 1, memoryMiB: 1024 },
      bootMs: () => cloud.state.delays.bootMs,
      up: (nodeName, restarted) => this.#pods.nodeUp(nodeName, restarted),
      down: (nodeName) => this.#pods.nodeDown(nodeName),
    }
  }

  /**
   * Starts the kubelets, but does not wait until the nodes are Ready. If a machine is added to the simulated cloud
   * later, starts a kubelet for this machine.
   */
  start(): void {
    const { cloud, cluster, leaseRenewMs = LEASE_RENEW_MS } = this.#options
    for (const machine of cloud.machinesOf(cluster)) this.#machineChanged(machine)
    this.#unsubscribe = [
      cloud.machineChanges.subscribe((machine) => this.#machineChanged(machine)),
      this.#nodes.changes.subscribe((name) => this.#kubelets.get(name)?.wake()),
    ]
    this.#running.push(this.#watchNodes(), this.#watchPods())
    if (leaseRenewMs > 0) {
      this.#leases = setInterval(() => {
        for (const kubelet of this.#kubelets.values()) void kubelet.renewLease()
      }, leaseRenewMs)
    }
  }

  /** Changes how the kubelet of one machine misbehaves. Fields that are missing in `oddities` keep their values. */
  script(machineName: string, oddities: Partial<KubeletScript>): void {
    const kubelet = this.#kubelet(machineName)
    Object.assign(kubelet.script, oddities)
    kubelet.wake()
    this.#pods.nodeUp(machineName, false)
  }

  /**
   * Restarts a machine's operating system without stopping the machine. The node stays Ready unless a test has set
   * `notReadyMs`.
   */
  reboot(machineName: string): void {
    this.#kubelet(machineName).reboot()
  }

  /** Lets the containers of a pod crash once. Their kubelet restarts them. */
  crashOnce(podName: string): void {
    this.#pods.crashOnce(podName)
  }

  /** Lets the kubelets report the ids and the boots of the hosts with their names. Resolves when their Nodes do. */
  async runOn(hosts: readonly KubeletHost[]): Promise<void> {
    const own = hosts.filter(({ name }) => this.#kubelets.has(name))
    for (const { name, ids, booted } of own) {
      const kubelet = this.#kubelet(name)
      kubelet.runOn(ids)
      this.#unsubscribe.push(booted.subscribe((next) => kubelet.runOn(next)))
    }
    const isReported = ({ name, ids }: KubeletHost) => this.#nodes.get(name)?.status.nodeInfo?.bootID === ids.bootId
    await this.#nodes.changes.until('the Nodes report their hosts', () => own.every(isReported), READY_TIMEOUT_MS)
  }

  /** Resolves when the API server reports the nodes in `names` as Ready. Default: the nodes of all running machines. */
  async untilReady(names?: readonly string[], timeoutMs = READY_TIMEOUT_MS): Promise<void> {
    const wanted = () => names ?? [...this.#kubelets.values()].filter(isRunning).map(({ machine }) => machine.name)
    let missing: string | undefined
    const isMissing = (name: string) => {
      const kubelet = this.#kubelets.get(name)
      return (names !== undefined || (kubelet !== undefined && isRunning(kubelet))) && !this.#isReady(name)
    }
    const allReady = () => {
      // A check of all nodes is slow. First check only the node that was not Ready in the previous check.
      if (missing !== undefined && isMissing(missing)) return false
      missing = wanted().find(isMissing)
      return missing === undefined
    }
    await this.#nodes.changes.until('all nodes are Ready', allReady, timeoutMs)
  }

  /** Stops all kubelets. The Node objects remain unless `deleteNodes` is set. */
  async close(options: { readonly deleteNodes?: boolean } = {}): Promise<void> {
    clearInterval(this.#leases)
    for (const unsubscribe of this.#unsubscribe) unsubscribe()
    for (const kubelet of this.#kubelets.values()) kubelet.close()
    this.#pods.close()
    this.#controller.close()
    this.#closed.abort()
    await Promise.all(this.#running)
    if (options.deleteNodes) await this.#deleteNodes()
    this.#api.close()
  }

  #isReady(name: string): boolean {
    const node = this.#nodes.get(name)
    // An earlier simulation may have left a Node with the same name. Do not count that Node as Ready.
    if (node?.spec.providerID !== this.#kubelet(name).machine.providerId) return false
    return readyOf(node.status.conditions)?.status === 'True'
  }

  #kubelet(machineName: string): Kubelet {
    const kubelet = this.#kubelets.get(machineName)
    if (kubelet === undefined) throw new Error(`No kubelet on ${machineName}`)
    return kubelet
  }

  #machineChanged(machine: SimulatedMachine): void {
    if (machine.cluster !== this.#options.cluster || !machine.runsKubelet) return
    let kubelet = this.#kubelets.get(machine.name)
    if (kubelet === undefined) {
      kubelet = new Kubelet(machine, this.#world)
      this.#kubelets.set(machine.name, kubelet)
    }
    kubelet.powerChanged()
  }

  #watchNodes(): Promise<void> {
    const nodes = this.#nodes
    return watchLoop<NodeObject>(
      this.#api,
      '/api/v1/nodes',
      {},
      {
        onList: (items) => {
          nodes.replaceAll(items)
          // Wake all kubelets, so that they can create missing Nodes. Change events wake only the kubelets of existing
          // Nodes.
          for (const kubelet of this.#kubelets.values()) kubelet.wake()
        },
        onChange: (kind, node) => {
          if (kind === 'DELETED') nodes.remove(node.metadata.name, node.metadata.uid)
          else nodes.put(node)
        },
      },
      this.#closed.signal,
    )
  }

  #watchPods(): Promise<void> {
    return watchLoop<PodObject>(
      this.#api,
      '/api/v1/pods',
      { fieldSelector: 'spec.nodeName!=' },
      {
        onList: (items) => this.#pods.replaceAll(items),
        onChange: (kind, pod) => {
          if (kind === 'DELETED') this.#pods.removed(pod.metadata.uid)
          else this.#pods.seen(pod)
        },
      },
      this.#closed.signal,
    )
  }

  async #deleteNodes(): Promise<void> {
    for (const name of this.#kubelets.keys()) {
      try {
        await this.#api.ok('DELETE', `/api/v1/nodes/${name}`)
      } catch (error) {
        if (!hasStatus(error, 404)) throw error
      }
    }
  }
}

function isRunning({ machine }: Kubelet): boolean {
  return machine.power === 'running'
}
