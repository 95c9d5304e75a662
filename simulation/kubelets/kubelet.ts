import { randomUUID } from 'node:crypto'
import type { SimulatedMachine, SimulatedOffering } from '../cloud/cloud-state.ts'
import { hasStatus, type KubeApi } from '../kube-api.ts'
import { type KubeletScript, NO_ODDITIES } from './kubelet-script.ts'
import type { NodeCache } from './node-cache.ts'
import { renewLease } from './node-lease.ts'
import {
  type NodeObject,
  type NodeReport,
  newNode,
  nodeLabels,
  readyOf,
  readyPatch,
  statusPatch,
} from './node-object.ts'
import { RetryLoop } from './retry-loop.ts'
import { ensureStaticPods } from './static-pods.ts'

/** Data and functions that the kubelets of all machines share. */
export interface KubeletWorld {
  readonly api: KubeApi
  readonly nodes: NodeCache
  readonly podsPerNode: number
  readonly markNotReadyAtOnce: boolean
  readonly leases: boolean
  /** Returns true if the machine no longer exists and the kubelet must delete its Node, as a cloud controller does. */
  mustDeleteNode(machine: SimulatedMachine): boolean
  offering(name: string): SimulatedOffering
  bootMs(): number
  /**
   * Starts the containers of a node after a boot. `restarted` is true if the containers already ran before this boot.
   */
  up(nodeName: string, restarted: boolean): void
  down(nodeName: string): void
}

/** What a kubelet reads from its host. Source: cAdvisor, machine/info.go and utils/sysfs/sysfs.go. */
export interface HostIds {
  readonly bootId: string
  readonly machineId: string
  readonly systemUuid: string
  readonly address: string
}

/**
 * Simulates the kubelet of one machine: it keeps the machine's Node object up to date. It sends one request at a time,
 * so that an old status cannot overwrite a newer status.
 */
export class Kubelet {
  readonly machine: SimulatedMachine
  readonly script: KubeletScript = { ...NO_ODDITIES }
  readonly #world: KubeletWorld
  readonly #updates = new RetryLoop(() => this.#update())
  #phase: 'off' | 'booting' | 'up' = 'off'
  #shutDown = true
  #bootId = ''
  /** The value of the machine's `upSince` at the last boot. A new value means that the machine has started again. */
  #run: number | null = null
  readonly #systemUuid = randomUUID()
  #host: HostIds | null = null
  #nodeName: string
  #bootTaints: KubeletScript['bootTaints'] = []
  #rootFsGiB = 0
  /** Offering (VM size) of the machine at its first boot. */
  #offering = ''
  /** True if the node is up but still NotReady, because a test has set `notReadyMs`. */
  #settling = false
  /**
   * True from each boot until the Node has been created or updated. Like a real kubelet, this kubelet creates a missing
   * Node only after a boot.
   */
  #registers = false
  #knowsNode = false
  #bootTimer: NodeJS.Timeout | undefined
  #readyTimer: NodeJS.Timeout | undefined

  constructor(machine: SimulatedMachine, world: KubeletWorld) {
    this.machine = machine
    this.#nodeName = machine.name
    this.#world = world
  }

  get isUp(): boolean {
    return this.#phase === 'up'
  }

  /** Updates the kubelet after a change of its machine, for example a start or a stop. */
  powerChanged(): void {
    const { power, upSince } = this.machine
    if (power === 'running' && upSince !== null) {
      if (upSince !== this.#run) this.#begin(upSince)
      else if (this.#phase === 'off') this.#comeUp(false)
    } else if (this.#phase !== 'off') {
      this.#phase = 'off'
      this.#shutDown = power === 'stopping'
      clearTimeout(this.#bootTimer)
      clearTimeout(this.#readyTimer)
      this.#world.down(this.machine.name)
      this.wake()
    } else if (this.#world.mustDeleteNode(this.machine)) {
      this.wake()
    }
  }

  /**
   * Restarts the operating system without stopping the machine. The restart takes no time, so the node stays Ready
   * unless a test has set `notReadyMs`.
   */
  reboot(): void {
    if (this.#phase !== 'up') throw new Error(`${this.machine.name} is not up`)
    this.#bootId = randomUUID()
    this.#comeUp(true)
  }

  /** Reports the ids of a real host from now on. Each later call stands for a new boot of this host. */
  runOn(host: HostIds): void {
    const hasRebooted = this.#host !== null
    this.#host = host
    if (hasRebooted && this.isUp) this.#comeUp(true)
    else this.wake()
  }

  /** Requests an update of the Node. If another update is running, the new update starts after it. */
  wake(): void {
    this.#updates.wake()
  }

  /** Renews the node's Lease while the machine is up. Ignores errors, because the next renewal follows soon. */
  async renewLease(): Promise<void> {
    if (this.#phase !== 'up' || !this.#world.leases || this.script.cannotReachApiServer) return
    const uid = this.#world.nodes.get(this.#nodeName)?.metadata.uid
    if (uid !== undefined) await renewLease(this.#world.api, this.#nodeName, uid)
  }

  close(): void {
    this.#updates.close()
    clearTimeout(this.#bootTimer)
    clearTimeout(this.#readyTimer)
  }

  #begin(upSince: number): void {
    const restarted = this.#run !== null
    this.#run = upSince
    this.#phase = 'booting'
    clearTimeout(this.#bootTimer)
    const boot = () => {
      if (!this.script.keepsBootId || this.#bootId === '') this.#bootId = randomUUID()
      if (!this.script.rootFsDoesNotGrow || this.#rootFsGiB === 0) this.#rootFsGiB = this.machine.rootDiskGiB
      if (this.#offering === '') this.#offering = this.machine.offering
      this.#nodeName = this.script.nodeName ?? this.machine.name
      this.#bootTaints = this.script.bootTaints
      this.#registers = true
      this.#comeUp(restarted)
      void this.renewLease()
    }
    this.#bootTimer = setTimeout(boot, Math.max(0, upSince + this.#world.bootMs() - Date.now()))
  }

  #comeUp(restarted: boolean): void {
    this.#phase = 'up'
    clearTimeout(this.#readyTimer)
    this.#settling = this.script.notReadyMs > 0
    if (this.#settling) {
      this.#readyTimer = setTimeout(() => {
        this.#settling = false
        this.wake()
      }, this.script.notReadyMs)
    }
    this.#world.up(this.machine.name, restarted)
    this.wake()
  }

  async #update(): Promise<void> {
    try {
      await this.#step()
    } catch (error) {
      const node = this.#world.nodes.get(this.#nodeName)
      if (hasStatus(error, 404) && node !== undefined) this.#world.nodes.remove(node.metadata.name, node.metadata.uid)
      throw error
    }
  }

  async #step(): Promise<void> {
    const { api, nodes } = this.#world
    if (!nodes.synced) return
    const node = nodes.get(this.#nodeName)
    if (this.#phase !== 'up') {
      if (node === undefined) return
      const isOurs = node.spec.providerID === this.machine.providerId
      if (isOurs && this.#world.mustDeleteNode(this.machine)) await this.#deleteNode(node)
      else await this.#markNotReady(node)
      return
    }
    if (this.script.cannotReachApiServer) return
    if (node === undefined) return await this.#register()
    if (!this.#knowsNode && node.spec.providerID !== this.machine.providerId) {
      // This Node is from an earlier simulation. Delete it, because its `providerID` cannot be changed.
      await this.#deleteNode(node)
      return await this.#register()
    }
    this.#knowsNode = true
    if (this.#registers) await this.#started(node)
    const patch = statusPatch(node, this.machine, this.#report())
    if (patch !== null) nodes.put(await api.ok<NodeObject>('PATCH', `${pathOf(node.metadata.name)}/status`, patch))
    // If the Node was deleted, the patch above throws an error. `#registers` then stays true, so that the next update
    // creates the Node.
    this.#registers = false
  }

  async #deleteNode({ metadata: { name, uid } }: NodeObject): Promise<void> {
    await this.#world.api.ok('DELETE', pathOf(name), { preconditions: { uid } })
    this.#world.nodes.remove(name, uid)
  }

  async #register(): Promise<void> {
    const { api, nodes } = this.#world
    if (!this.#registers || this.script.doesNotRegister) return
    try {
      nodes.put(await api.ok<NodeObject>('POST', '/api/v1/nodes', newNode(this.machine, this.#report())))
      this.#knowsNode = true
      await this.renewLease()
    } catch (error) {
      if (!hasStatus(error, 409)) throw error
      nodes.put(await api.ok<NodeObject>('GET', pathOf(this.#nodeName)))
    }
    this.wake()
  }

  /** Runs once after each boot: updates the node's labels, adds the `bootTaints` and creates the static pods. */
  async #started(node: NodeObject): Promise<void> {
    const { api, nodes } = this.#world
    const labels = nodeLabels(this.machine)
    if (Object.entries(labels).some(([key, value]) => node.metadata.labels?.[key] !== value)) {
      const patch = { metadata: { uid: node.metadata.uid, labels } }
      nodes.put(await api.ok<NodeObject>('PATCH', pathOf(node.metadata.name), patch))
    }
    const taints = nodes.get(this.#nodeName)?.spec.taints ?? []
    const missing = this.#bootTaints.filter(({ key }) => !taints.some((taint) => taint.key === key))
    if (missing.length > 0) {
      const patch = { metadata: { uid: node.metadata.uid }, spec: { taints: [...taints, ...missing] } }
      nodes.put(await api.ok<NodeObject>('PATCH', pathOf(node.metadata.name), patch))
    }
    await ensureStaticPods(api, this.machine, node.metadata.uid, this.script.lostStaticPods)
  }

  /**
   * Marks the node as NotReady. In a real cluster, the kubelet does this at a clean shutdown. After a crash, the node
   * lifecycle controller does it.
   */
  async #markNotReady(node: NodeObject): Promise<void> {
    if (!this.#world.markNotReadyAtOnce || this.script.fastReboot) return
    if (node.spec.providerID !== this.machine.providerId || readyOf(node.status.conditions)?.status !== 'True') return
    const ready = this.#shutDown
      ? ({ status: 'False', reason: 'KubeletNotReady', message: 'node is shutting down' } as const)
      : ({
          status: 'Unknown',
          reason: 'NodeStatusUnknown',
          message: 'Kubelet stopped posting node status.',
        } as const)
    const patch = readyPatch(node, ready, this.#now())
    this.#world.nodes.put(await this.#world.api.ok<NodeObject>('PATCH', `${pathOf(node.metadata.name)}/status`, patch))
  }

  #report(): NodeReport {
    const ready = !this.script.neverReady && !this.#settling
    return {
      ready: ready
        ? { status: 'True', reason: 'KubeletReady', message: 'kubelet is posting ready status' }
        : { status: 'False', reason: 'KubeletNotReady', message: 'container runtime network not ready' },
      nodeName: this.#nodeName,
      bootId: this.#bootId,
      systemUuid: this.machine.systemUuid ?? this.#systemUuid,
      machineId: this.#systemUuid.replaceAll('-', ''),
      address: this.machine.ip,
      ...this.#host,
      offering: {
        ...this.#world.offering(this.script.keepsSize ? this.#offering : this.machine.offering),
        ...this.script.usesOnly,
      },
      kubeletVersion: this.script.kubeletVersion,
      rootFsGiB: this.#rootFsGiB,
      pods: this.#world.podsPerNode,
      devices: this.script.devices,
      hasDiskPressure: this.script.hasDiskPressure,
      now: this.#now(),
    }
  }

  #now(): string {
    return new Date(Date.now() + this.script.clockAheadMs).toISOString()
  }
}

function pathOf(nodeName: string): string {
  return `/api/v1/nodes/${nodeName}`
}
