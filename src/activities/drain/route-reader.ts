import {
  type ExternalService,
  otherBalancedNodes,
  othersAmong,
  type Route,
  servesFor,
} from '../../core/drain/routes.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { namespacesOf } from '../../core/model/pods.ts'
import { portErrorKind } from '../../ports/errors.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { Step } from '../run/define-step.ts'
import { READS_AT_ONCE } from '../workloads/workload-reader.ts'

const READ_AGAIN_MS = 2_000
/** An ingress can have a pod on each node, and one other Ready pod is enough. */
const MOST_PODS = 100

/** Returns null without the permission. */
export async function readExternalServices(
  { connections, attempt }: Step,
  namespace: string | null,
): Promise<ExternalService[] | null> {
  try {
    return await connections.cluster.externalServices(namespace, attempt.signal)
  } catch (error) {
    if (portErrorKind(error) !== 'refused') throw error
    return null
  }
}

/** Finds the pods that load balancers reach only through one node. It lists the Services of each namespace once. */
export class RouteReader {
  readonly #step: Step
  readonly #nodeName: string
  readonly #others = new Map<ExternalService, Route['others']>()
  readonly #services = new Map<string, readonly ExternalService[] | null>()
  #otherNodes: ReadonlySet<string> = new Set()
  #readAtMs = Number.NEGATIVE_INFINITY

  constructor(step: Step, nodeName: string) {
    this.#step = step
    this.#nodeName = nodeName
  }

  get isForbidden(): boolean {
    return [...this.#services.values()].includes(null)
  }

  /** Returns those of each namespace that has had a pod on the node during this drain. */
  async services(pods: readonly PodRecord[]): Promise<readonly ExternalService[]> {
    const unread = namespacesOf(pods).filter((namespace) => !this.#services.has(namespace))
    await inParallel(unread, READS_AT_ONCE, async (namespace) => {
      this.#services.set(namespace, await readExternalServices(this.#step, namespace))
    })
    return [...this.#services.values()].flatMap((services) => services ?? [])
  }

  async routesTo(pods: readonly PodRecord[], due: readonly PodRecord[], discoverySeconds: number): Promise<Route[]> {
    const routes: Route[] = []
    for (const service of await this.services(pods)) {
      const served = pods.filter((pod) => servesFor(service, pod))
      if (served.length === 0) continue
      await this.#refresh()
      if (!service.isLocal && this.#otherNodes.size > 0) continue
      // A pod is often due because its successor has just become Ready.
      if (this.#others.get(service) === 'none' && served.some((pod) => due.some(({ uid }) => uid === pod.uid)))
        this.#others.delete(service)
      const others = this.#others.get(service) ?? (await this.#readOthers(service, discoverySeconds))
      this.#others.set(service, others)
      routes.push(...served.map((pod) => ({ pod, others })))
    }
    return routes
  }

  async #refresh(): Promise<void> {
    if (performance.now() - this.#readAtMs < READ_AGAIN_MS) return
    const { connections, attempt } = this.#step
    this.#otherNodes = otherBalancedNodes(await connections.cluster.recentNodes(attempt.signal), this.#nodeName)
    this.#others.clear()
    this.#readAtMs = performance.now()
  }

  async #readOthers({ namespace, selector }: ExternalService, discoverySeconds: number): Promise<Route['others']> {
    if (selector === null || this.#otherNodes.size === 0) return 'none'
    const { connections, attempt } = this.#step
    const pods: PodRecord[] = []
    await connections.cluster.searchPods(
      { namespace, selector, mostPods: MOST_PODS },
      (pod) => pods.push(pod),
      attempt.signal,
    )
    return othersAmong(pods, this.#otherNodes, attempt.sinceScheduledMs() / 1000, discoverySeconds)
  }
}
