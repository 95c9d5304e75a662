import { KubeApi, type KubeApiAccess, type KubeObject } from '../simulation/kube-api.ts'
import { type WatchHandlers, watchLoop } from '../simulation/kubelets/watch-loop.ts'
import { waitUntil } from '../test/support/wait.ts'

export const PODS = '/api/v1/namespaces/shop/pods'
const ALL_PODS = '/api/v1/pods'
/** Without DaemonSets: their pods serve only their own node, and stop with it. */
const KINDS = ['deployments', 'statefulsets']

/** Its pods have its name in the label `app`. */
interface Workload {
  readonly namespace: string
  readonly name: string
  readonly replicas: number
}

export interface Application extends Workload {
  readyBefore: number
  fewestReady: number
  readyNow: number
}

export interface Availability {
  /** An application is down while it has no ready pod. `unknown`: the watch may have missed such a moment. */
  readonly verdict: 'up' | 'down' | 'unknown'
  readonly hasGaps: boolean
  readonly applications: readonly Readonly<Application>[]
}

/** Counts the ready pods of each application after every change of a pod. It uses nothing that noderoll reports. */
export class ApplicationWatch implements WatchHandlers<KubeObject> {
  readonly #api: KubeApi
  readonly #applications: readonly Application[]
  readonly #closed = new AbortController()
  #pods = new Map<string, KubeObject>()
  #lists = 0

  private constructor(api: KubeApi, workloads: readonly Workload[]) {
    this.#api = api
    this.#applications = workloads.map((one) => ({ ...one, readyBefore: 0, fewestReady: one.replicas, readyNow: 0 }))
  }

  /** `operated` adds the applications whose pods belong to an operator. */
  static async start(kubernetes: KubeApiAccess, operated: readonly Workload[] = []): Promise<ApplicationWatch> {
    const api = new KubeApi(kubernetes)
    const lists = await Promise.all(KINDS.map((kind) => api.list(`/apis/apps/v1/${kind}`)))
    const workloads = lists
      .flat()
      .map(({ metadata: { namespace = '', name }, spec: { replicas } }) => ({ namespace, name, replicas }))
    const watch = new ApplicationWatch(api, [...workloads, ...operated])
    void watchLoop(api, ALL_PODS, {}, watch, watch.#closed.signal)
    await waitUntil(() => watch.#lists > 0, { for: 'the pods of the demo' })
    return watch
  }

  onList(pods: readonly KubeObject[]): void {
    this.#lists++
    this.#pods = new Map(pods.map((pod) => [pod.metadata.uid, pod]))
    this.#count()
    if (this.#lists === 1) for (const one of this.#applications) one.readyBefore = one.readyNow
  }

  onChange(kind: string, pod: KubeObject): void {
    if (kind === 'DELETED') this.#pods.delete(pod.metadata.uid)
    else this.#pods.set(pod.metadata.uid, pod)
    this.#count()
  }

  async availability(): Promise<Availability> {
    await waitUntil(async () => versionsOf(await this.#api.list(ALL_PODS)) === versionsOf([...this.#pods.values()]), {
      for: 'the last changes of the pods',
    })
    const applications = structuredClone(this.#applications)
    const hasGaps = this.#lists > 1
    if (applications.some(wentDown)) return { verdict: 'down', hasGaps, applications }
    return { verdict: hasGaps ? 'unknown' : 'up', hasGaps, applications }
  }

  close(): void {
    this.#closed.abort()
    this.#api.close()
  }

  #count(): void {
    const ready = [...this.#pods.values()].filter(isReady)
    for (const application of this.#applications) {
      const { namespace, name } = application
      const { length } = ready.filter(
        ({ metadata }) => metadata.namespace === namespace && metadata.labels?.app === name,
      )
      application.readyNow = length
      application.fewestReady = Math.min(application.fewestReady, length)
    }
  }
}

export function sayAvailability({ verdict, applications }: Availability): string {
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

export function nameOf({ namespace, name }: Application): string {
  return `${namespace}/${name}`
}

export function wentDown({ fewestReady }: Application): boolean {
  return fewestReady === 0
}

function versionsOf(pods: readonly KubeObject[]): string {
  return pods
    .map(({ metadata }) => metadata.resourceVersion)
    .sort()
    .join()
}
