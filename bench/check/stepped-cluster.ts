import type { KubeApi, KubeObject } from '../../simulation/kube-api.js'
import { waitUntil } from '../../test/support/wait.js'
import { BUDGETS, createApp, createNode, deleteAll, NODES, PODS } from './objects.js'
import type { RandomApp, RandomCluster } from './random-cluster.js'

/** The scheduler reports nothing when it tries a Pending pod again. */
const QUIET_MS = { usual: 150, withPending: 1_200 }
const CRASH = { name: 'app', image: 'app', imageID: '', ready: false, restartCount: 9 }

/**
 * A random cluster on a real control plane. This class is its kubelets, and starts pods only in `settle`. So no new pod
 * is Ready before kubectl has sent all its evictions, however busy the computer is.
 */
export class SteppedCluster {
  /** The apps that have lost their last Ready pod. */
  readonly down = new Set<string>()
  readonly #api: KubeApi
  readonly #apps: RandomApp[] = []
  readonly #dead = new Set<string>()
  #watched = new Set<string>()

  constructor(api: KubeApi) {
    this.#api = api
  }

  async create({ nodes, apps }: RandomCluster): Promise<void> {
    await waitUntil(() => deleteAll(this.#api).then(async () => (await this.pods()).length === 0), { for: 'no pods' })
    for (const isEarly of [true, false]) {
      for (const node of isEarly ? nodes.slice(0, 1) : nodes.slice(1)) await createNode(this.#api, node)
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
    const running = new Set((await this.pods()).filter(isServing).map(appOf))
    const mayGoDown = apps.filter(({ name, kind }) => running.has(name) && kind !== 'Pod' && kind !== 'DaemonSet')
    this.#watched = new Set(mayGoDown.map(({ name }) => name))
  }

  async pods(): Promise<KubeObject[]> {
    const pods = await this.#api.list(PODS)
    for (const app of this.#watched) if (!pods.some((pod) => appOf(pod) === app && isServing(pod))) this.down.add(app)
    return pods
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
      const [pods, budgets] = await Promise.all([this.pods(), this.#api.list(BUDGETS)])
      await Promise.all(pods.map((pod) => this.#run(pod)))
      const versions = [...pods, ...budgets].map(({ metadata }) => metadata.resourceVersion).join()
      if (versions !== last || !this.#isComplete(pods, budgets)) [last, sinceMs] = [versions, performance.now()]
      return performance.now() - sinceMs > QUIET_MS[pods.every(({ spec }) => spec.nodeName) ? 'usual' : 'withPending']
    }
    await waitUntil(isQuiet, { for: 'the cluster to settle', everyMs: 80 })
  }

  #isComplete(pods: readonly KubeObject[], budgets: readonly KubeObject[]): boolean {
    const of = (app: string): KubeObject[] => pods.filter((pod) => appOf(pod) === app)
    const hasItsPods = ({ name, kind, replicas }: RandomApp): boolean =>
      kind === 'Deployment'
        ? of(name).filter(({ metadata }) => !metadata.deletionTimestamp).length === replicas
        : kind !== 'StatefulSet' || of(name).length === replicas || !of(name).every(isServing)
    // Of several budgets for one pod, Kubernetes updates only one.
    const isCounted = ({ name, budgets: { length } }: RandomApp): boolean => {
      const { status } = budgets.find(({ metadata }) => metadata.name === `${name}-0`) ?? { status: {} }
      return length !== 1 || (status.observedGeneration && status.currentHealthy === of(name).filter(isServing).length)
    }
    return this.#apps.every(hasItsPods) && this.#apps.every(isCounted) && pods.every(({ status }) => status.conditions)
  }

  async #run(pod: KubeObject): Promise<void> {
    const path = `${PODS}/${pod.metadata.name}`
    if (!pod.spec.nodeName || this.#dead.has(pod.spec.nodeName)) return
    const preconditions = { uid: pod.metadata.uid }
    if (pod.metadata.deletionTimestamp) await this.#api.call('DELETE', path, { gracePeriodSeconds: 0, preconditions })
    else if (pod.status.phase === 'Pending') {
      const crashes = this.#apps.some(({ name, crashes }) => crashes && name === appOf(pod))
      const containerStatuses = crashes ? [{ ...CRASH, state: { waiting: { reason: 'CrashLoopBackOff' } } }] : []
      await this.#api.call('PATCH', `${path}/status`, {
        status: { phase: 'Running', containerStatuses, ...ready(!crashes) },
      })
    }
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

function ready(isReady: boolean): object {
  return { conditions: [{ type: 'Ready', status: isReady ? 'True' : 'False', lastTransitionTime: new Date() }] }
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
