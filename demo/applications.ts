import { KubeApi, type KubeApiAccess, type KubeObject } from '../simulation/kube-api.js'
import { type WatchHandlers, watchLoop } from '../simulation/kubelets/watch-loop.js'
import { waitUntil } from '../test/support/wait.js'

const NAMESPACE = 'shop'
export const PODS = `/api/v1/namespaces/${NAMESPACE}/pods`
/** Without DaemonSets: their pods serve only their own node, and stop with it. */
const KINDS = ['deployments', 'statefulsets']

interface Application {
  readonly name: string
  readonly replicas: number
  fewestReady: number
}

export interface Availability {
  /** An application is down while it has no ready pod. `unknown`: the watch may have missed such a moment. */
  readonly verdict: 'up' | 'down' | 'unknown'
  readonly applications: readonly Readonly<Application>[]
}

/** Counts the ready pods of each application after every change of a pod. It uses nothing that noderoll reports. */
export class ApplicationWatch implements WatchHandlers<KubeObject> {
  readonly #api: KubeApi
  readonly #applications: readonly Application[]
  readonly #closed = new AbortController()
  #pods = new Map<string, KubeObject>()
  #lists = 0

  private constructor(api: KubeApi, workloads: readonly KubeObject[]) {
    this.#api = api
    this.#applications = workloads.map(({ metadata: { name }, spec: { replicas } }) => ({
      name,
      replicas,
      fewestReady: replicas,
    }))
  }

  static async start(kubernetes: KubeApiAccess): Promise<ApplicationWatch> {
    const api = new KubeApi(kubernetes)
    const workloads = await Promise.all(KINDS.map((kind) => api.list(`/apis/apps/v1/namespaces/${NAMESPACE}/${kind}`)))
    const watch = new ApplicationWatch(api, workloads.flat())
    void watchLoop(api, PODS, {}, watch, watch.#closed.signal)
    await waitUntil(() => watch.#lists > 0, { for: 'the pods of the demo' })
    return watch
  }

  onList(pods: readonly KubeObject[]): void {
    this.#lists++
    this.#pods = new Map(pods.map((pod) => [pod.metadata.uid, pod]))
    this.#count()
  }

  onChange(kind: string, pod: KubeObject): void {
    if (kind === 'DELETED') this.#pods.delete(pod.metadata.uid)
    else this.#pods.set(pod.metadata.uid, pod)
    this.#count()
  }

  async availability(): Promise<Availability> {
    await waitUntil(async () => versionsOf(await this.#api.list(PODS)) === versionsOf([...this.#pods.values()]), {
      for: 'the last changes of the pods',
    })
    const applications = structuredClone(this.#applications)
    if (applications.some(wentDown)) return { verdict: 'down', applications }
    return { verdict: this.#lists === 1 ? 'up' : 'unknown', applications }
  }

  close(): void {
    this.#closed.abort()
    this.#api.close()
  }

  #count(): void {
    const ready = [...this.#pods.values()].filter(isReady)
    for (const application of this.#applications) {
      const { length } = ready.filter(({ metadata }) => metadata.labels?.app === application.name)
      application.fewestReady = Math.min(application.fewestReady, length)
    }
  }
}

export function sayAvailability({ verdict, applications }: Availability): string {
  const nameOf = ({ name }: Application): string => `${NAMESPACE}/${name}`
  const headline = {
    up: `All ${applications.length} applications stayed up`,
    down: `${applications.filter(wentDown).map(nameOf).join(', ')} WENT DOWN`,
    unknown: 'The demo cannot tell whether the applications stayed up, because its watch was interrupted',
  }[verdict]
  const width = Math.max(...applications.map((one) => nameOf(one).length))
  return [
    `${headline}. The fewest ready pods that a watch saw at any moment:`,
    ...applications.map((one) => `  ${nameOf(one).padEnd(width)}  ${one.fewestReady} of ${one.replicas}`),
  ].join('\n')
}

/** As in a Service, a pod that is being deleted does not count. */
export function isReady({ metadata, status }: KubeObject): boolean {
  const conditions: { type: string; status: string }[] = status?.conditions ?? []
  return !metadata.deletionTimestamp && conditions.some((one) => one.type === 'Ready' && one.status === 'True')
}

function wentDown({ fewestReady }: Application): boolean {
  return fewestReady === 0
}

function versionsOf(pods: readonly KubeObject[]): string {
  return pods
    .map(({ metadata }) => metadata.resourceVersion)
    .sort()
    .join()
}
