import { failure } from '../../api/failures.ts'
import { type Exempt, exemptOf } from '../../core/drain/evicted.ts'
import type { PodsLeft } from '../../core/drain/filters.ts'
import { FOR_REFUSED_PODS, podsToLeave, whyDrainIsRefused } from '../../core/drain/phase.ts'
import { sayReturning } from '../../core/drain/returning.ts'
import { sayStaying } from '../../core/drain/staying-pods.ts'
import { type PodRecord, podName } from '../../core/model/pods.ts'
import { isToDelete } from '../../core/strategies/rules.ts'
import type { Cluster } from '../../ports/cluster.ts'
import type { Watching } from '../../ports/watching.ts'
import type { DrainContext } from './drain-context.ts'
import { LastPods } from './last-pods.ts'
import { podSorter } from './pods-left.ts'
import { whyReturnedAreNeeded } from './returning-pods.ts'
import { volumesLeft } from './volumes-left.ts'

/** Reads what is still on the node of one drain: its pods and their volumes. */
export class NodePods {
  readonly last: LastPods
  readonly #context: DrainContext
  readonly #pods: ReturnType<Cluster['keepPodsOn']>
  readonly #volumes: ReturnType<typeof volumesLeft> | null
  readonly #sort: ReturnType<typeof podSorter>
  #all: readonly PodRecord[] = []
  #leavingCount = 0
  #exempt: Exempt | undefined
  #found: readonly PodRecord[] | undefined

  constructor(context: DrainContext) {
    const { step, input, node, owner, wake } = context
    const { cluster } = step.connections
    this.#context = context
    this.last = new LastPods(context)
    this.#sort = podSorter(cluster, input.policy, owner.mayWait)
    // The first drain starts with cached pods, which may not include new pods. If `stopMachine` finds a new pod, the
    // workflow repeats the drain, which then reads the pods from the API server.
    this.#pods = cluster.keepPodsOn(node.current.name, wake, input.isRepeated !== true)
    this.#volumes = input.policy.volumes === 'detach' ? volumesLeft(cluster, node.current.name, wake) : null
  }

  get watches(): Watching[] {
    return this.#volumes === null ? [this.#pods] : [this.#pods, this.#volumes]
  }

  /** The pods of the last read. */
  get all(): readonly PodRecord[] {
    return this.#all
  }

  get leavingCount(): number {
    return this.#leavingCount
  }

  /** Set if the machine will be deleted, or is the last of its pool. Only the first read has seen all pods. */
  get exempt(): Exempt | undefined {
    return this.#exempt
  }

  /** The pods that have left since the first read. */
  get gone(): PodRecord[] {
    return this.#found?.filter(({ uid }) => !this.#all.some((pod) => pod.uid === uid)) ?? []
  }

  /** The pods of the first read that are still there. */
  get remaining(): PodRecord[] {
    return this.#all.filter(({ uid }) => this.#found?.some((pod) => pod.uid === uid))
  }

  /** Throws `DrainRefused` if the drain settings forbid the eviction of a pod. */
  async read(): Promise<PodsLeft> {
    const { step, input, owner, node } = this.#context
    const { signal } = step.attempt
    this.#all = await this.#pods.current(signal)
    const left = await this.#sort(this.#all, node.current, signal, owner.returningOf(node.current))
    const leaving = podsToLeave(left)
    this.#leavingCount = leaving.length
    this.#found ??= leaving
    const why = whyDrainIsRefused(left, owner.unavoidable !== undefined)
    if (why !== null) throw failure('DrainRefused', why, { remedies: FOR_REFUSED_PODS })
    await this.#volumes?.mustBeReadable(signal)
    await node.recordReturning(left)
    // A stopped pod has left: its successor now looks for room.
    await this.last.read(
      leaving.filter(({ stop }) => stop !== 'stopped'),
      node.current,
    )
    if (input.isLastOfPool || (input.node && isToDelete(input.node)))
      this.#exempt ??= exemptOf(leaving, this.last.isTied)
    return left
  }

  async isRunning(pod: PodRecord): Promise<boolean> {
    const pods = await this.#pods.current(this.#context.step.attempt.signal)
    return pods.some(({ uid, terminating }) => uid === pod.uid && !terminating)
  }

  /** Returns the reasons to wait after the last eviction. */
  async whyNotEmpty(left: PodsLeft, kept: readonly PodRecord[]): Promise<string[]> {
    const { step } = this.#context
    const needed = await whyReturnedAreNeeded(step, left)
    if (needed.length > 0) return needed
    return (await this.#volumes?.left([...left.stay.map(({ pod }) => pod), ...kept], step.attempt.signal)) ?? []
  }

  /** Call this only at the end, because these pods may still terminate during the drain. */
  async warnOfStaying({ givenUp }: PodsLeft): Promise<string[]> {
    const { step, owner } = this.#context
    const node = this.#context.node.current
    const warnings = givenUp.map(
      ({ pod, why }) => `noderoll did not wait for pod ${podName(pod)} on ${node.name} to terminate: ${why}`,
    )
    for (const warning of warnings) await step.connections.cluster.nodeEvent(node, 'Warning', 'NotWaitedFor', warning)
    const staying = this.#all.filter(({ uid }) => node.marks.attempt?.staying?.includes(uid))
    if (staying.length > 0) warnings.push(sayStaying(staying, node.name))
    return [...warnings, ...Object.keys(owner.returningOf(node) ?? {}).map((one) => sayReturning(one, node.name))]
  }
}
