import { balancerTurn, defaultSettleSeconds, type EvictionTurn, needsSettle } from '../../core/drain/balancer-turn.ts'
import { refusedByBudgets } from '../../core/drain/disruption-budgets.ts'
import { DISCOVERY_SECONDS, isExcluded, mayHaveOnlyNewTargets, type Route } from '../../core/drain/routes.ts'
import { sayFinding } from '../../core/findings/finding.ts'
import { ROUTES_UNCHECKED } from '../../core/forecast/load-balancers.ts'
import { type PodRecord, podName } from '../../core/model/pods.ts'
import { sayNames } from '../../core/text/lists.ts'
import { PortError } from '../../ports/errors.ts'
import { WorkloadReader } from '../workloads/workload-reader.ts'
import type { DrainContext } from './drain-context.ts'
import type { NodePods } from './node-pods.ts'
import { RouteReader } from './route-reader.ts'

/** If a pod still runs this long after its settle time, something else keeps it running. */
const EVICTION_MS = 3_000
const AWAITS_DISCOVERY = 'kept running until load balancers have found the new pod'

/** Takes the node of one drain out of its external load balancers. The times count from the start of the drain. */
export class Balancers {
  readonly #context: DrainContext
  readonly #pods: NodePods
  readonly #reader: RouteReader
  /** Null if the default applies, which depends on the pods of each turn. */
  readonly #askedSeconds: number | null
  #settleMs = 0
  /** Why a policy refuses the label, as AKS's safeguard against edits of nodes does. */
  #refusal: string | undefined
  /** By UID, when the settle time of a pod ended. */
  readonly #settledAtMs = new Map<string, number>()
  readonly #unsettled = new Set<string>()
  #excludedAtMs: number | null = null
  #routes: readonly Route[] = []

  constructor(context: DrainContext, pods: NodePods) {
    const { step, input, node } = context
    this.#context = context
    this.#pods = pods
    this.#reader = new RouteReader(step, node.current.name)
    this.#askedSeconds = this.#isDonor ? 0 : input.policy.loadBalancerSettleSeconds
    if (isExcluded(node.current))
      this.#excludedAtMs = step.attempt.before.excludedAtMs ?? (input.hasSettled ? -Infinity : this.#nowMs)
  }

  get warnings(): string[] {
    if (this.#refusal)
      return [
        `external load balancers kept using ${this.#context.node.current.name} during its drain: ${this.#refusal}`,
      ]
    if (this.#unsettled.size > 0)
      return [
        `noderoll evicted ${sayNames([...this.#unsettled])} without drain.loadBalancerSettle, because another Service was reachable only through ${this.#context.node.current.name}. Give that Service a pod on a second node`,
      ]
    return this.#reader.isForbidden && this.#settleMs > 0 ? [sayFinding(ROUTES_UNCHECKED)] : []
  }

  /** True if there is a settle time, and it is over. */
  get hasSettled(): boolean {
    return this.#settleMs > 0 && this.#excludedAtMs !== null && this.#nowMs - this.#excludedAtMs >= this.#settleMs
  }

  /** True if a Service would be unreachable without this node. */
  get needsNode(): boolean {
    return this.#routes.some(({ others }) => others !== 'serving')
  }

  /** The first drain of a node waits if the load balancers may not have found any other node yet. */
  async whyTooEarly(): Promise<string[]> {
    const { step, input, node } = this.#context
    if (input.tiedPods !== 'later') return []
    const services = await this.#reader.services(this.#pods.all)
    const seconds = Math.max(DISCOVERY_SECONDS, await this.#defaultSeconds(this.#pods.all, 'onlyCluster'))
    if (this.#nowMs >= seconds * 1000 || !(this.#askedSeconds || services.some((one) => one.hasBalancer))) return []
    const known = await step.connections.cluster.recentNodes(step.attempt.signal)
    const nodes = known.map((one) => (one.name === node.current.name ? node.current : one))
    if (!mayHaveOnlyNewTargets(nodes, node.current.name)) return []
    return [`external load balancers have ${seconds} s to find the other nodes`]
  }

  /** Sets or removes the label as this turn needs it. Returns, by UID, why a due pod must not be evicted yet. */
  async hold(turn: EvictionTurn): Promise<Map<string, string>> {
    const { owner, node } = this.#context
    if (await this.#isUnused()) return new Map()
    const discoverySeconds = Math.max(DISCOVERY_SECONDS, await this.#defaultSeconds(this.#pods.all))
    this.#routes = owner.isImminent?.() ? [] : await this.#reader.routesTo(this.#pods.all, turn.due, discoverySeconds)
    // For the last pod of a Service, the wait would only lengthen the outage.
    const spare = this.#pods.all.filter((pod) => !this.#routes.some((one) => one.pod === pod && one.others === 'none'))
    this.#settleMs = (this.#askedSeconds ?? (await this.#defaultSeconds(spare))) * 1000
    const { exclude, afterSettle, afterDiscovery, unsettled } = balancerTurn({
      ...turn,
      routes: this.#routes,
      isExcluded: isExcluded(node.current),
      settles: this.#settleMs > 0,
      isRefused: await this.#isRefused(turn),
      overdue: new Set([...this.#settledAtMs].flatMap(([uid, atMs]) => (this.#nowMs - atMs > EVICTION_MS ? uid : []))),
    })
    for (const pod of unsettled) this.#unsettled.add(podName(pod))
    for (const pod of afterSettle) this.#unsettled.delete(podName(pod))
    await this.#setExcluded(exclude)
    const held = new Map(afterDiscovery.filter(this.#mayWait).map(({ uid }) => [uid, AWAITS_DISCOVERY]))
    const [why] = this.#whyNotSettled()
    for (const { uid } of afterSettle.filter(this.#mayWait)) {
      if (why !== undefined) held.set(uid, `kept running, because ${why}`)
      else if (!this.#settledAtMs.has(uid)) this.#settledAtMs.set(uid, this.#nowMs)
    }
    return held
  }

  /** Call this when only the stop is left. Returns the reasons to wait. */
  async leave(): Promise<string[]> {
    const needed = this.#isDonor ? [] : this.#routes.filter(({ others }) => others === 'new')
    if (needed.length > 0) return needed.map(({ pod }) => `pod ${podName(pod)} is ${AWAITS_DISCOVERY}`)
    if (!(await this.#isUnused())) await this.#setExcluded(true)
    return this.#whyNotSettled()
  }

  get #isDonor(): boolean {
    return this.#context.input.tiedPods === 'stay'
  }

  get #nowMs(): number {
    return this.#context.step.attempt.sinceScheduledMs()
  }

  async #defaultSeconds(pods: readonly PodRecord[], only?: 'onlyCluster'): Promise<number> {
    const { input, node } = this.#context
    // The mark lacks the label if another client keeps the node out of all load balancers, as kubeadm does.
    const mark = node.current.marks.attempt ?? node.current.noticeMark
    if (this.#askedSeconds !== null || this.#refusal || (mark && !isExcluded(mark.added))) return 0
    const services = (await this.#reader.services(pods)).filter(({ isLocal }) => !(only && isLocal))
    const isNeeded = services.some((one) => pods.some((pod) => needsSettle(one, pod, input.node?.strategy !== 'drain')))
    return isNeeded ? defaultSettleSeconds(input.policy.timeoutSeconds) : 0
  }

  /** Each notice has room for the user's settle time at its start. The default shortens no grace period. */
  readonly #mayWait = (pod: PodRecord): boolean =>
    this.#nowMs < (this.#askedSeconds ?? 0) * 1000 || this.#context.owner.mayWait?.(pod) !== false

  /** True if the label can come with the last write before the stop, which saves a request. */
  async #isUnused(): Promise<boolean> {
    if (this.#askedSeconds || this.#context.owner.isImminent?.()) return false
    return (await this.#reader.services(this.#pods.all)).length === 0
  }

  async #isRefused({ due, isLast }: EvictionTurn): Promise<boolean> {
    if (!isLast || due.length === 0 || this.#settleMs === 0 || !this.needsNode) return false
    return refusedByBudgets(due, await new WorkloadReader(this.#context.step).budgetsFor(due)).length > 0
  }

  async #setExcluded(exclude: boolean): Promise<void> {
    if (this.#isDonor || this.#refusal) return
    const { node, step } = this.#context
    const wasExcluded = isExcluded(node.current) && this.#excludedAtMs !== null
    await node.setExcluded(exclude).catch((error: unknown) => {
      if (!exclude || !(error instanceof PortError) || error.kind !== 'refused' || error.notAllowed) throw error
      // With this setting, the user has asked for the label.
      if (this.#askedSeconds) throw error
      this.#refusal = error.message
    })
    if (!isExcluded(node.current)) this.#excludedAtMs = null
    else if (!wasExcluded) {
      this.#excludedAtMs = this.#nowMs
      step.attempt.note({ excludedAtMs: this.#excludedAtMs })
    }
  }

  #whyNotSettled(): string[] {
    if (this.#settleMs === 0 || this.hasSettled) return []
    const { name } = this.#context.node.current
    return [`external load balancers have ${this.#settleMs / 1000} s to stop using ${name} (drain.loadBalancerSettle)`]
  }
}
