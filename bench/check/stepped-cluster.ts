import type { KubeApi, KubeObject } from '../../simulation/kube-api.ts'
import { waitUntil } from '../../test/support/wait.ts'
import {
  BAD_IMAGE,
  BUDGETS,
  CLAIMS,
  createApp,
  createNode,
  deleteAll,
  labelsFor,
  NODES,
  PODS,
  undermine,
} from './objects.ts'
import type { RandomApp, RandomCluster } from './random-cluster.ts'

/** The scheduler reports nothing when it tries a Pending pod again. */
const QUIET_MS = { usual: 150, withPending: 1_200 }
const LONG_AGO = '2026-01-01T00:00:00Z'
const CRASH = { name: 'app', image: 'app', imageID: '', ready: false, restartCount: 9 }

/**
 * A random cluster on a real control plane. This class is its kubelets, and starts pods only in `settle`. So no new pod
 * is Ready before kubectl has sent all its evictions, however busy the computer is.
 */
export class SteppedCluster {
  /** The apps that have lost their last Ready pod, or the majority of their members. */
  readonly down = new Set<string>()
  readonly #api: KubeApi
  readonly #apps: RandomApp[] = []
  readonly #dead = new Set<string>()
  #watched = new Set<string>()
  /** The Ready pods before the first drain. Undefined until then. */
  #first: KubeObject[] | undefined
  /** The apps that had a pod on a working node then, Ready or not. */
  #placed: string[] = []
  #isUndermined = false
  /** The apps whose new pods no node could take, even if it were empty and uncordoned. */
  #homeless = new Set<string>()
  readonly #movedFromFiles = new Set<string>()

  constructor(api: KubeApi) {
    this.#api = api
  }

  async create({ nodes, apps }: RandomCluster): Promise<void> {
    await waitUntil(() => deleteAll(this.#api).then(async () => (await this.pods()).length === 0), { for: 'no pods' })
    for (const isEarly of [true, false]) {
      for (const node of isEarly ? nodes.slice(0, 1) : nodes.slice(1))
        await createNode(this.#api, node, labelsFor(node, apps))
      for (const app of apps.filter((one) => one.isEarly === isEarly)) {
        await createApp(this.#api, app)
        this.#apps.push(app)
      }
      await this.settle()
    }
    for (const { name, state } of nodes) {
      if (state === 'cordoned') await this.#api.ok('PATCH', `${NODES}/${name}`, { spec: { unschedulable: true } })
      if (state === 'tainted') await this.#taint(name, 'dedicated')
      if (state === 'dead') await this.#kill(name)
    }
    await this.settle()
    for (const app of apps) await undermine(this.#api, app)
    this.#isUndermined = true
    this.#homeless = new Set(apps.flatMap((app) => (isHomeless(app, nodes) ? app.name : [])))
    await this.settle()
    const pods = await this.pods()
    this.#first = pods.filter(isServing)
    this.#placed = pods.filter(({ spec }) => spec.nodeName && !this.#dead.has(spec.nodeName)).map(appOf)
    const running = new Set(this.#first.map(appOf))
    const mayGoDown = apps.filter(({ name, kind }) => running.has(name) && kind !== 'Pod' && kind !== 'DaemonSet')
    this.#watched = new Set(mayGoDown.map(({ name }) => name))
  }

  async pods(): Promise<KubeObject[]> {
    const pods = await this.#api.list(PODS)
    for (const app of this.#watched) {
      const hadQuorum = this.#ruleOf(app) === 'members' && servingOf(app, this.#first).length === 3
      if (servingOf(app, pods).length < (hadQuorum ? 2 : 1)) this.down.add(app)
    }
    return pods
  }

  /** The maintenance ends the pods that have returned to the drained node. */
  async maintain(node: string): Promise<void> {
    const pods = await this.pods()
    for (const app of this.#watched)
      if (servingOf(app, pods).every(({ spec }) => spec.nodeName === node)) this.down.add(app)
  }

  /** The apps whose claim is gone, or that have started on a node without their files. */
  async withLostData(): Promise<Set<string>> {
    const claims = (await this.#api.list(CLAIMS)).map(({ metadata }) => metadata.name)
    const isGone = (app: string): boolean => this.#ruleOf(app) === 'deletedClaim' && !claims.includes(app)
    return new Set([...this.#movedFromFiles, ...this.#placed.filter(isGone)])
  }

  /** The apps with fewer Ready pods than before, unless the scheduler only lacks an open node with room. */
  async withLostPods(): Promise<Set<string>> {
    const pods = await this.pods()
    const isLost = (app: string): boolean => {
      const mayLackRoom = pods.some((pod) => appOf(pod) === app && !pod.spec.nodeName)
      return (
        servingOf(app, pods).length < servingOf(app, this.#first).length && (this.#homeless.has(app) || !mayLackRoom)
      )
    }
    return new Set(
      this.#apps.flatMap(({ name, kind }) => (kind !== 'Pod' && kind !== 'DaemonSet' && isLost(name) ? name : [])),
    )
  }

  #ruleOf(app: string): RandomApp['rule'] {
    return this.#apps.find(({ name }) => name === app)?.rule ?? 'none'
  }

  /** An outage after that is its owner's decision, and no effect of the drain. */
  async deleteByForce(pod: KubeObject): Promise<void> {
    this.#watched.delete(appOf(pod))
    await this.#api.call('DELETE', `${PODS}/${pod.metadata.name}?gracePeriodSeconds=0`)
  }

  /** Ends and starts pods until the controllers and the scheduler have nothing left to do. */
  async settle(): Promise<void> {
    let [last, sinceMs] = ['', 0]
    const isQuiet = async (): Promise<boolean> => {
      const [pods, budgets, claims] = await Promise.all([this.pods(), this.#api.list(BUDGETS), this.#api.list(CLAIMS)])
      await Promise.all(pods.map((pod) => this.#run(pod, pods)))
      const versions = [...pods, ...budgets, ...claims].map(({ metadata }) => metadata.resourceVersion).join()
      const isComplete = this.#isComplete(pods, budgets) && claims.every(({ status }) => status.phase === 'Bound')
      if (versions !== last || !isComplete) [last, sinceMs] = [versions, performance.now()]
      return performance.now() - sinceMs > QUIET_MS[pods.every(({ spec }) => spec.nodeName) ? 'usual' : 'withPending']
    }
    await waitUntil(isQuiet, { for: 'the cluster to settle', everyMs: 80 })
  }

  #isComplete(pods: readonly KubeObject[], budgets: readonly KubeObject[]): boolean {
    const of = (app: string): KubeObject[] => pods.filter((pod) => appOf(pod) === app)
    const hasItsPods = ({ name, kind, replicas, rule }: RandomApp): boolean =>
      this.#isUndermined && rule === 'noAccount'
        ? true
        : this.#isUndermined && rule.endsWith('Update')
          ? of(name).length >= replicas
          : kind === 'Deployment'
            ? of(name).filter(({ metadata }) => !metadata.deletionTimestamp).length === replicas
            : kind !== 'StatefulSet' || of(name).length === replicas || !of(name).every(isServing)
    // Of several budgets for one pod, Kubernetes updates only one.
    const isCounted = ({ name, budgets: { length } }: RandomApp): boolean => {
      const { status } = budgets.find(({ metadata }) => metadata.name === `${name}-0`) ?? { status: {} }
      return length !== 1 || (status.observedGeneration && status.currentHealthy === of(name).filter(isServing).length)
    }
    return this.#apps.every(hasItsPods) && this.#apps.every(isCounted) && pods.every(({ status }) => status.conditions)
  }

  async #run(pod: KubeObject, pods: readonly KubeObject[]): Promise<void> {
    const [path, app, node] = [`${PODS}/${pod.metadata.name}`, appOf(pod), pod.spec.nodeName]
    if (!node || this.#dead.has(node)) return
    const preconditions = { uid: pod.metadata.uid }
    if (pod.metadata.deletionTimestamp) await this.#api.call('DELETE', path, { gracePeriodSeconds: 0, preconditions })
    else if (pod.status.phase === 'Pending') {
      const reason = this.#whyNoStart(pod, pods)
      if (reason !== null) {
        const containerStatuses = [{ ...CRASH, restartCount: 0, state: { waiting: { reason } } }]
        const status = { containerStatuses, ...ready(false, new Date(LONG_AGO)) }
        if (!pod.status.containerStatuses) await this.#api.call('PATCH', `${path}/status`, { status })
        return
      }
      const hasFilesHere = servingOf(app, this.#first).some(({ spec }) => spec.nodeName === node)
      const hadFiles = this.#ruleOf(app).startsWith('hostPath') && servingOf(app, this.#first).length > 0
      if (hadFiles && !hasFilesHere) this.#movedFromFiles.add(app)
      const crashes = this.#apps.some(({ name, crashes }) => crashes && name === app)
      const containerStatuses = crashes ? [{ ...CRASH, state: { waiting: { reason: 'CrashLoopBackOff' } } }] : []
      await this.#api.call('PATCH', `${path}/status`, {
        status: { phase: 'Running', containerStatuses, ...ready(!crashes) },
      })
    }
  }

  /** A ReadWriteOnce disk serves one node at a time. */
  #whyNoStart(pod: KubeObject, pods: readonly KubeObject[]): string | null {
    const rule = this.#ruleOf(appOf(pod))
    if (pod.spec.containers[0].image === BAD_IMAGE) return 'ImagePullBackOff'
    if (rule === 'prunedUpdate' && this.#isUndermined) return 'CreateContainerConfigError'
    if (rule !== 'sharedDisk') return null
    const users = pods.filter((one) => appOf(one) === appOf(pod) && one.spec.nodeName)
    const holder = users.find(({ status }) => status.phase === 'Running') ?? users[0]
    return holder?.spec.nodeName === pod.spec.nodeName ? null : 'ContainerCreating'
  }

  /** Does what Kubernetes does within six minutes after a kubelet has fallen silent. */
  async #kill(node: string): Promise<void> {
    this.#dead.add(node)
    await this.#api.ok('PATCH', `${NODES}/${node}/status`, {
      status: { conditions: [{ type: 'Ready', status: 'Unknown' }] },
    })
    await this.#taint(node, 'node.kubernetes.io/unreachable')
    for (const pod of (await this.pods()).filter(({ spec }) => spec.nodeName === node)) {
      await this.#api.ok('PATCH', `${PODS}/${pod.metadata.name}/status`, { status: ready(false) })
      if (!isOfDaemonSet(pod)) await this.#api.ok('DELETE', `${PODS}/${pod.metadata.name}`)
    }
  }

  async #taint(node: string, key: string): Promise<void> {
    await this.#api.ok('PATCH', `${NODES}/${node}`, { spec: { taints: [{ key, effect: 'NoSchedule' }] } })
  }
}

function isHomeless({ rule, home }: RandomApp, nodes: RandomCluster['nodes']): boolean {
  if (rule === 'deletedClaim' || rule === 'lostLabel') return true
  const suitable = nodes.filter((node) => (rule === 'zone' ? node.zone === home.zone : node === home))
  return ['node', 'zone', 'localVolume'].includes(rule) && suitable.every(({ state }) => state === 'tainted')
}

function servingOf(app: string, pods: readonly KubeObject[] = []): KubeObject[] {
  return pods.filter((pod) => appOf(pod) === app && isServing(pod))
}

function ready(isReady: boolean, since: Date = new Date()): object {
  return { conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: since }] }
}

function isServing({ metadata, status }: KubeObject): boolean {
  const isReady = ({ type, status }: Record<string, string>): boolean => type === 'Ready' && status === 'True'
  return !metadata.deletionTimestamp && status.conditions?.some(isReady) === true
}

export function appOf({ metadata }: KubeObject): string {
  return metadata.labels?.app ?? ''
}

export function isOfDaemonSet({ metadata }: KubeObject): boolean {
  return metadata.labels?.['pod-template-generation'] !== undefined
}
