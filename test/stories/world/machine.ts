import { newNode } from '../../../simulation/kubelets/node-object.ts'
import { NODES, type Node } from '../../../simulation/kubernetes/kinds/node.ts'
import { CSI_NODES } from '../../../simulation/kubernetes/kinds/volume.ts'
import { later, seconds, sleep } from '../virtual/clock.ts'
import { randomUUID } from '../virtual/node-modules.ts'
import { timestamp } from './kubelets.ts'
import type { World } from './world.ts'

export const MACHINE_SECONDS = 55
export const ZONE = 'topology.kubernetes.io/zone'
const MEMORY_MIB: Readonly<Record<string, number>> = {
  micro: 4_096,
  tiny: 6_144,
  small: 8_192,
  medium: 12_288,
  large: 16_384,
  huge: 32_768,
}
const CONTROL = { 'node-role.kubernetes.io/control-plane': 'true', 'node-role.kubernetes.io/etcd': 'true' }
const BOOT_MS = 5_000
/** Kubernetes notices a silent kubelet after this time, and deletes its pods five minutes later. */
const SILENT_MS = 45_000
const TOLERATION_MS = 300_000
/** Source: Kubernetes, `nodeLeaseRenewIntervalFraction` in pkg/kubelet/kubelet.go. */
const RENEWAL_SECONDS = 10

/** A fresh node is not Ready until its network plugin runs. */
export const JOIN_SECONDS = 20

/** A node that joins the cluster later. */
export interface Joining {
  readonly pool: string
  readonly zone?: number | undefined
  /** The key of a taint with the effect NoSchedule. */
  readonly taint?: string | undefined
  /** Default: the story's `gpus`, a root disk of 64 GiB, and no limit for attached disks. */
  readonly has?: { readonly gpus?: number; readonly rootDiskGiB?: number; readonly disks?: number } | undefined
  /** How many seconds after the join it is Ready, an agent removes `taint`, and a plugin offers its GPUs. */
  readonly startUp?: { readonly ready?: number; readonly taint?: number; readonly gpus?: number } | undefined
}

/** A VM with its Node. The change gives it more memory, and pods request only CPUs. */
export class Machine {
  readonly name: string
  readonly id: string
  readonly firstSize: string
  offering: string
  bootedSize: string
  rootDiskGiB = 64
  power: 'running' | 'stopping' | 'stopped' | 'starting' = 'running'
  isUp = true
  hasDied = false
  hasBeenStopped = false
  isChanged = false
  isPatched = false
  isCordonedByHand = false
  hasFullDisk = false
  losesStop = false
  hasNewNode = false
  /** The reboots of a maintenance that have not ended yet. */
  rebootsAhead = 0
  readonly joining: Joining | undefined
  bootedAt = Number.NEGATIVE_INFINITY
  /** From its stop until its kubelet runs again. */
  restartSeconds: number
  readonly #world: World
  #bootId = randomUUID()
  #isCordoned = false
  #silentAt = 0
  #ofAgent: object[] = []
  #hasDevicePlugin: boolean

  constructor(world: World, name: string, offering = 'small', id = name, joining?: Joining) {
    this.joining = joining
    this.#hasDevicePlugin = joining?.startUp?.gpus === undefined
    this.#world = world
    this.name = name
    this.id = id
    this.firstSize = offering
    this.offering = offering
    this.bootedSize = offering
    this.restartSeconds = world.story.machineSeconds ?? MACHINE_SECONDS
    this.rootDiskGiB = joining?.has?.rootDiskGiB ?? this.rootDiskGiB
    this.#writeNode(joining ? 'False' : 'True')
    if (joining?.has?.disks !== undefined) {
      const drivers = [{ name: 'driver.longhorn.io', nodeID: name, allocatable: { count: joining.has.disks } }]
      world.registry.create(CSI_NODES, '', { metadata: { name }, spec: { drivers } })
    }
    if (joining) this.#startUp(joining)
    world.store.subscribe(({ resource, object }) => {
      if (resource !== NODES || object.metadata.name !== name) return
      const wasCordoned = this.#isCordoned
      this.#isCordoned = (object as Node).spec.unschedulable === true
      if (this.#isCordoned !== wasCordoned) world.moments.emit(wasCordoned ? `${name} returns` : `${name} is cordoned`)
    })
  }

  /** As its provider reports it. */
  get facts() {
    const { id, name, power, offering, rootDiskGiB } = this
    const size = { offering, cpu: this.#world.room, memoryMiB: MEMORY_MIB[offering] }
    const operation = ['stopping', 'starting'].includes(power) ? power : null
    const rest = { operation, rootDiskGiB, rootDiskFixed: null, affinityGroups: [] }
    return { id, name, providerId: `simulated://lab/${id}`, power, ...size, ...rest }
  }

  get bootId(): string {
    return this.#bootId
  }

  /** When its kubelet has last renewed the Lease of the node. */
  get renewedAt(): number {
    const [first, now] = [Math.max(0, this.bootedAt), this.isUp ? seconds() : this.#silentAt]
    return now - ((now - first) % RENEWAL_SECONDS)
  }

  get isControl(): boolean {
    return !this.joining && Number(this.name.slice(2)) <= (this.#world.story.control ?? 0)
  }

  get pool(): string {
    return this.joining?.pool ?? (this.name === 'spot' ? 'spot' : (this.#world.story.pool ?? 'worker'))
  }

  get podAddress(): string {
    const host = (Number(this.name.slice(2)) || 99) + (this.joining ? 100 : 0)
    return `${this.#world.story.network?.isIpv6 ? 'fd00::' : '10.244.0.'}${host}`
  }

  get zone(): number | undefined {
    const { zones } = this.#world.story
    return this.joining?.zone ?? (zones && ((Number(this.name.slice(2)) || 1) - 1) % zones)
  }

  async stop(): Promise<void> {
    if (this.losesStop) {
      this.losesStop = false
      return this.#world.moments.emit(`${this.name} misses its stop`)
    }
    const { kubelets, takenDown, moments, stops, cordoned } = this.#world
    const serving = kubelets.on(this).filter(({ isServing }) => isServing)
    stops.push({ name: this.name, cordoned: cordoned.length })
    this.power = 'stopping'
    this.hasBeenStopped = true
    this.fallSilent()
    for (const pod of serving) takenDown.emit(pod)
    moments.emit(`${this.name} stops`)
    await sleep(this.#powerMs)
    this.power = 'stopped'
  }

  async start(): Promise<void> {
    this.power = 'starting'
    await sleep(this.#powerMs)
    this.power = 'running'
    later(() => this.#boot(), BOOT_MS)
  }

  async setCordon(unschedulable: boolean): Promise<void> {
    this.isCordonedByHand = unschedulable
    await this.#world.api.call('PATCH', `/api/v1/nodes/${this.name}`, { spec: { unschedulable } })
  }

  fallSilent(): void {
    const [bootId, { kubelets }] = [this.#bootId, this.#world]
    this.isUp = false
    this.#silentAt = seconds()
    later(() => {
      if (this.#bootId !== bootId || !this.#world.store.find(NODES, '', this.name)) return
      this.#writeNode('Unknown')
      for (const pod of kubelets.on(this)) pod.markNotReady()
    }, SILENT_MS)
    later(() => {
      if (this.#bootId !== bootId) return
      for (const pod of kubelets.on(this)) if (pod.app?.kind !== 'DaemonSet') pod.deleteForTaint()
    }, SILENT_MS + TOLERATION_MS)
  }

  /** The condition of an agent stays beside those of the kubelet. */
  reportCondition(condition: object): void {
    this.#ofAgent = [condition]
    this.#writeNode('True')
  }

  fillDisk(): void {
    this.hasFullDisk = true
    this.#writeNode('True')
  }

  /** Kubernetes collects its pods a little later. */
  delete(): void {
    const { store, machines, deleted, trace } = this.#world
    const node = store.find(NODES, '', this.name)
    if (node === undefined) return
    trace(`* ${this.name} is deleted`)
    this.isUp = false
    machines.delete(this.name)
    deleted.set(this.name, this)
    store.remove(NODES, node)
  }

  get #powerMs(): number {
    return (this.restartSeconds * 1000 - BOOT_MS) / 2
  }

  #startUp({ taint, startUp = {} }: Joining): void {
    const { store } = this.#world
    const after = (time: number | undefined, act: () => void): void => {
      if (time !== undefined) later(() => this.isUp && act(), time * 1000)
    }
    after(startUp.ready ?? JOIN_SECONDS, () => this.#writeNode('True'))
    after(startUp.gpus, () => {
      this.#hasDevicePlugin = true
      this.#writeNode('True')
    })
    after(startUp.taint, () => {
      const node = store.find(NODES, '', this.name) as Node
      const taints = node.spec.taints?.filter(({ key }) => key !== taint) ?? []
      store.put(NODES, { ...node, spec: { ...node.spec, taints } })
    })
  }

  #boot(): void {
    this.isUp = true
    this.isChanged = this.offering !== this.firstSize
    this.bootedSize = this.offering
    this.bootedAt = seconds()
    this.#bootId = randomUUID()
    this.#writeNode('True')
    for (const pod of this.#world.kubelets.on(this)) pod.boot()
  }

  #writeNode(status: 'True' | 'False' | 'Unknown'): void {
    if (this.#world.deleted.has(this.name)) return
    const [{ store, registry, story, faults }, { name, facts }] = [this.#world, this]
    const zone = this.zone !== undefined && { [ZONE]: String(this.zone) }
    const role = this.isControl ? CONTROL : { pool: this.pool }
    const nodeTaints = this.joining?.taint ? [{ key: this.joining.taint, effect: 'NoSchedule' }] : []
    const machine = { ...facts, nodeLabels: { ...role, ...zone }, nodeTaints }
    const gpus = this.joining?.has?.gpus ?? story.gpus
    const devices = gpus && this.#hasDevicePlugin ? { 'nvidia.com/gpu': faults.hits(this, 'no gpu') ? 0 : gpus } : {}
    const kubelet = { kubeletVersion: 'v1.36.0', rootFsGiB: this.rootDiskGiB, pods: 110, devices }
    const report = {
      ...kubelet,
      nodeName: name,
      ready: { status },
      hasDiskPressure: this.hasFullDisk,
      bootId: this.#bootId,
      offering: facts,
      now: timestamp(),
    }
    const [node, old] = [newNode(machine as never, report as never) as Node, store.find(NODES, '', name)]
    const conditions = [...(node.status.conditions ?? []), ...this.#ofAgent]
    if (old) store.put(NODES, { ...old, status: { ...node.status, conditions } } as Node)
    else registry.create(NODES, '', { ...node })
  }
}
