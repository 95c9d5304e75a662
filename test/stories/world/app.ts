import { PODS, type Pod } from '../../../simulation/kubernetes/kinds/pod.ts'
import { SERVICES } from '../../../simulation/kubernetes/kinds/service.ts'
import { ApiError } from '../../../simulation/kubernetes/objects/api-error.ts'
import { CloudNativePg } from '../../support/operators/cloud-native-pg.ts'
import { BUDGETS, networkVolume } from '../../support/operators/operator.ts'
import type { App, Symptom } from '../story.ts'
import { later } from '../virtual/clock.ts'
import { DENIED } from './admission.ts'
import { mountedBy } from './folders.ts'
import { type RunningPod, timestamp } from './kubelets.ts'
import { ZONE } from './machine.ts'
import type { World } from './world.ts'

const ONE_PLACE = { requests: { cpu: '1' } }
const ONE_GPU = { 'nvidia.com/gpu': '1' }
const HOST = 'kubernetes.io/hostname'
const UPDATE_MS = 200

/** One workload of a story, and what its team can do to it. */
export class RunningApp {
  readonly given: App
  readonly name: string
  readonly kind: NonNullable<App['kind']>
  /** Each number of replicas that it has had. */
  readonly sizes: number[]
  /** The fault of each pod template. Pods have its index as the label `version`. */
  readonly versions: (Symptom | undefined)[] = [undefined]
  /** True if the first rollout has found it with fewer Ready pods than it wants. */
  lackedPodAtStart = false
  /** True once the status of one of its pods has shown a lasting fault that the change has not caused. */
  hasShownOwnFault = false
  outage: Symptom | undefined
  /** It fails on this node. In a StatefulSet, the last pod fails instead, as with a broken volume. */
  place: { readonly on: string | undefined; readonly symptom: Symptom } | undefined
  /** True before the event `create`, and after `delete`. */
  isAbsent = false
  readonly #world: World

  constructor(world: World, given: App) {
    this.#world = world
    this.given = given
    this.name = given.name
    this.kind = given.kind ?? 'Deployment'
    this.sizes = [given.replicas ?? given.on?.length ?? 1]
  }

  get replicas(): number {
    if (this.isAbsent) return 0
    if (this.kind !== 'DaemonSet') return this.sizes.at(-1) ?? 0
    return [...this.#world.machines.values()].filter(({ pool }) => pool === (this.given.pool ?? pool)).length
  }

  get pods(): RunningPod[] {
    return this.#world.kubelets.pods.filter((pod) => pod.app === this && !pod.isTerminating)
  }

  get pending(): Pod[] {
    return this.#world.store
      .list(PODS)
      .filter(({ metadata, spec }) => !spec.nodeName && metadata.labels?.app === this.name)
  }

  get ready(): number {
    return this.pods.filter(({ isServing }) => isServing).length
  }

  async create(symptom?: Symptom): Promise<void> {
    this.isAbsent = false
    this.versions[0] = symptom
    const { name, kind, replicas, given } = this
    const { api } = this.#world
    if (kind === 'CloudNativePG') {
      const on = Array.from({ length: replicas }, (_, at) => given.on?.[at])
      return this.#world.runOperator(new CloudNativePg({ primary: 1, ...given, on, resources: ONE_PLACE }))
    }
    this.#placeFirstPods()
    const selector = { matchLabels: { app: name } }
    const template = { metadata: { labels: { ...given.labels, app: name, version: '0' } }, spec: await this.#podSpec() }
    const rollingUpdate = { maxSurge: given.maxSurge ?? '25%', maxUnavailable: '25%' }
    const strategy = given.isRecreated ? { type: 'Recreate' } : { type: 'RollingUpdate', rollingUpdate }
    const spec = { selector, template, strategy, ...(kind !== 'DaemonSet' && { replicas }) }
    await api.call('POST', this.#path, { metadata: { name, annotations: given.annotations }, spec })
    if (given.isBalanced || given.balancer) await this.#createService()
    if (given.quota) this.refusePods(given.quota)
    if (given.denied) this.#denyPods()
    if (!this.#world.story.life?.some(({ what, app }) => what === 'add budget' && app === name)) await this.addBudget()
  }

  async addBudget(): Promise<void> {
    const { name, budget, minAvailable } = this.given
    const limit = budget ? { maxUnavailable: 1 } : minAvailable && { minAvailable }
    const selector = { matchLabels: { app: name } }
    if (limit) await this.#world.api.call('POST', BUDGETS, { metadata: { name }, spec: { selector, ...limit } })
  }

  async #createService(): Promise<void> {
    const [{ name, balancer }, { api, store }] = [this.given, this.#world]
    const spec = {
      type: 'LoadBalancer',
      externalTrafficPolicy: balancer,
      selector: { app: name },
      ports: [{ port: 80 }],
    }
    const { body } = await api.call('POST', '/api/v1/namespaces/default/services', { metadata: { name }, spec })
    if (balancer) store.put(SERVICES, { ...body, status: { loadBalancer: { ingress: [{ hostname: 'example.com' }] } } })
  }

  async delete(): Promise<void> {
    this.isAbsent = true
    await this.#world.api.call('DELETE', `${this.#path}/${this.name}`)
  }

  scale(by: number): void {
    if (this.kind !== 'Deployment' || this.given.volume || this.given.lock) return
    this.sizes.push(Math.max(this.given.budget ? 2 : 1, this.replicas + by))
    this.#patch({ replicas: this.replicas })
  }

  deploy(symptom: Symptom | undefined, annotations: object = {}): void {
    if (this.kind === 'CloudNativePG') return
    const version = String(this.versions.push(symptom) - 1)
    const labels = { version, ...(this.kind === 'DaemonSet' && { 'controller-revision-hash': version }) }
    this.#patch({ template: { metadata: { annotations, labels } } })
    this.updateSoon()
  }

  pinTo(node: string): void {
    this.#patch({ template: { spec: { nodeSelector: { [HOST]: node } } } })
  }

  refusePods(quota = 0): void {
    const { registry, store } = this.#world
    registry.validators.push((resource, { metadata }) => {
      const isNewPod = resource === PODS && !store.find(PODS, 'default', metadata.name)
      if (isNewPod && metadata.labels?.app === this.name && this.pods.length + this.pending.length >= quota)
        throw new ApiError(403, 'Forbidden', 'exceeded quota: compute')
    })
  }

  /** The pod of a dry run has the name of the running one. */
  #denyPods(): void {
    const world = this.#world
    world.registry.validators.push((resource, { metadata }) => {
      if (resource !== PODS || metadata.labels?.app !== this.name || !world.hasBegun) return
      if (this.given.denied === 'always' || world.store.find(PODS, 'default', metadata.name))
        throw new ApiError(400, 'BadRequest', DENIED)
    })
  }

  /** Keeps the program, and so its fault. */
  restart(symptom: Symptom | undefined = this.versions.at(-1)): void {
    this.deploy(symptom, { 'kubectl.kubernetes.io/restartedAt': timestamp() })
  }

  /** Deploys the earlier program as a new version. Kubernetes replaces no stuck pod, so the team deletes it. */
  rollBack(): void {
    this.deploy(this.versions.at(-2))
    for (const pod of this.pods) if (this.faultOfVersion(pod) !== undefined) later(() => pod.delete(), UPDATE_MS)
  }

  faultOfVersion(pod: RunningPod): Symptom | undefined {
    return this.versions[versionOf(pod)]
  }

  sync(): void {
    for (const pod of this.pods) pod.sync()
  }

  updateSoon(): void {
    if (this.kind !== 'Deployment' && this.versions.length > 1) later(() => this.#update(), UPDATE_MS)
  }

  /** The rolling update of StatefulSets and DaemonSets, which `simulation` lacks. */
  #update(): void {
    const old = this.pods.filter((pod) => versionOf(pod) < this.versions.length - 1)
    old.sort((a, b) => (a.name < b.name ? 1 : -1))
    if (this.kind === 'DaemonSet') for (const pod of old) if (!pod.isServing) pod.delete()
    if (this.ready >= this.replicas) old[0]?.delete()
  }

  async #podSpec(): Promise<object> {
    const { name, pinnedTo, pool, isCritical, copies, hostPath, fillsNode } = this.given
    const places = fillsNode ? { requests: { cpu: String(this.#world.room) } } : ONE_PLACE
    const limits = this.given.usesGpu ? ONE_GPU : this.given.limits
    const devices = limits && { requests: { ...places.requests, ...limits }, limits }
    const resources = this.kind === 'DaemonSet' ? {} : { ...places, ...devices }
    const source = copies ? { emptyDir: {} } : hostPath && { hostPath: { path: hostPath } }
    const volumes = source ? [{ name: 'data', ...source }] : await this.#claims()
    const mounted = this.given.folders && mountedBy(this.given, volumes)
    const volumeMounts = source ? [{ name: 'data', mountPath: '/data' }] : mounted?.mounts
    return {
      initContainers: mounted?.initContainers,
      containers: [{ name, image: name, resources, volumeMounts, readinessProbe: { tcpSocket: { port: 80 } } }],
      nodeSelector: pinnedTo ? { [HOST]: pinnedTo } : pool && { pool },
      affinity: affinityOf(this.given),
      tolerations: tolerationsOf(this.given),
      topologySpreadConstraints: spreadOf(this.given),
      priorityClassName: isCritical && 'system-node-critical',
      volumes: mounted?.volumes ?? volumes,
    }
  }

  async #claims(): Promise<object[] | undefined> {
    const [{ api }, { name, volume, zone }] = [this.#world, this.given]
    const volumes = volume && (await networkVolume(api, name, volume))
    if (zone === undefined) return volumes
    const matchExpressions = [{ key: ZONE, operator: 'In', values: [String(zone)] }]
    const nodeAffinity = { required: { nodeSelectorTerms: [{ matchExpressions }] } }
    await api.call('PATCH', `/api/v1/persistentvolumes/${name}`, { spec: { nodeAffinity } })
    return volumes
  }

  /** Binds each of the first pods before the scheduler sees it. */
  #placeFirstPods(): void {
    const [{ store }, nodes] = [this.#world, [...(this.given.on ?? [])]]
    if (nodes.length === 0) return
    store.subscribe(({ resource, before, object }) => {
      const isNew = resource === PODS && before === null && object.metadata.labels?.app === this.name
      const [pod, nodeName] = [object as Pod, isNew && nodes.shift()]
      if (nodeName) queueMicrotask(() => store.put(PODS, { ...pod, spec: { ...pod.spec, nodeName } }))
    })
  }

  get #path(): string {
    return `/apis/apps/v1/namespaces/default/${this.kind.toLowerCase()}s`
  }

  #patch(spec: object): void {
    void this.#world.api.call('PATCH', `${this.#path}/${this.name}`, { spec })
  }
}

export function versionOf({ object }: RunningPod): number {
  return Number(object.metadata.labels?.version ?? 0)
}

function tolerationsOf({ ignoresTaints, tolerates }: App): object[] | undefined {
  if (tolerates) return [{ key: tolerates, operator: 'Exists' }]
  return ignoresTaints && [{ operator: 'Exists', effect: 'PreferNoSchedule' }]
}

function affinityOf({ name, onlyOn, prefers, apart }: App): object | undefined {
  if (!(onlyOn || prefers || apart)) return undefined
  const among = (values: readonly string[]) => ({ matchExpressions: [{ key: HOST, operator: 'In', values }] })
  const siblings = { labelSelector: { matchLabels: { app: name } }, topologyKey: HOST }
  return {
    nodeAffinity: {
      requiredDuringSchedulingIgnoredDuringExecution: onlyOn && { nodeSelectorTerms: [among(onlyOn)] },
      preferredDuringSchedulingIgnoredDuringExecution: prefers && [{ weight: 100, preference: among([prefers]) }],
    },
    podAntiAffinity: apart && { requiredDuringSchedulingIgnoredDuringExecution: [siblings] },
  }
}

function spreadOf({ name, spread, honorsTaints }: App): object[] | undefined {
  const rule = { maxSkew: 1, whenUnsatisfiable: 'DoNotSchedule', labelSelector: { matchLabels: { app: name } } }
  return (
    spread && [{ ...rule, topologyKey: spread === 'host' ? HOST : ZONE, nodeTaintsPolicy: honorsTaints && 'Honor' }]
  )
}
