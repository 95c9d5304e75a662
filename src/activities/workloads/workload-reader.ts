import { selectsPod } from '../../core/drain/filters.js'
import { sayFinding } from '../../core/findings/finding.js'
import { CRITICAL_CLASSES, type LabelSelector, type PodRecord } from '../../core/pods.js'
import type { RolloutSpec } from '../../core/spec.js'
import { templateOf } from '../../core/workloads/blame.js'
import type { Disturbed } from '../../core/workloads/ledger.js'
import { belongsToNode } from '../../core/workloads/room.js'
import type { Listed, ReadyPod } from '../../core/workloads/verdict.js'
import {
  APPS_KINDS,
  byWorkload,
  byWorkloadOrRemains,
  isDaemonSet,
  isFinished,
  isServing,
  partsOf,
  uncheckedKind,
  type Workload,
  type WorkloadId,
  workloadOf,
  workloadPolicy,
} from '../../core/workloads/workload.js'
import { inParallel } from '../../ports/in-parallel.js'
import type { Step } from '../run/define-step.js'
import { withoutLeavingPods } from './leaving-pods.js'

export const READS_AT_ONCE = 10
export const MOST_PODS_OF_WORKLOAD = 20_000
const MOST_PODS_OF_NAMESPACE = 2_000
export const MOST_COUNTED_PODS = 500
const MOST_UNREADY = 100
const ALL: LabelSelector = { matchLabels: {}, matchExpressions: [] }

export interface WorkloadOnNode {
  readonly now: Disturbed
  readonly available: number
  readonly pods: readonly PodRecord[]
}

/** Reads workloads for one decision. It sends each request only once, so use a new reader for the next decision. */
export class WorkloadReader {
  /** The checks that noderoll had to leave out. */
  readonly warnings = new Set<string>()
  readonly nowMs = Date.now()
  readonly #crowded = new Set<string>()
  readonly #step: Step
  readonly #spec: RolloutSpec | undefined

  constructor(step: Step, spec?: RolloutSpec) {
    this.#step = step
    this.#spec = spec
  }

  readonly podsOn = once((node) => this.#step.connections.cluster.podsOn(node, this.#step.attempt.signal))

  /** Returns null if there is nothing to wait for: the workload is deleted, or noderoll cannot check it. */
  readonly workload = once(async (id): Promise<Workload | null> => {
    const { kind, namespace } = partsOf(id)
    if (!APPS_KINDS.includes(kind)) {
      const pods = (await this.#podsOfOperators(namespace)).get(id)
      if (pods === undefined) return null
      const wanted = pods.filter(({ terminating }) => !terminating).length
      const ready = pods.filter(isServing).length
      return { ready, available: ready, minReadySeconds: 0, wanted, revision: '', selector: ALL, whyNoPods: null }
    }
    const found = await this.#step.connections.cluster.workload(id, this.#step.attempt.signal)
    if (found === 'forbidden') this.warnings.add(sayFinding(uncheckedKind(id)))
    return typeof found === 'string' ? null : withoutLeavingPods(this.#step, id, found)
  })

  /** False if the namespace had too many pods to find those of an operator. */
  canCheck(id: WorkloadId): boolean {
    return !this.#crowded.has(partsOf(id).namespace)
  }

  /** Returns the workloads that have pods on this node, except those that the spec excludes. */
  async workloadsOn(node: string): Promise<WorkloadOnNode[]> {
    const { skip } = workloadPolicy(this.#spec ?? {})
    const isSkipped = (pod: PodRecord) =>
      skip.some((selector) => selectsPod(selector, pod)) ||
      (this.#spec?.limits.waitsForCriticalPods === false &&
        belongsToNode(pod) &&
        CRITICAL_CLASSES.includes(pod.priorityClass))
    const groups = byWorkload((await this.podsOn(node)).filter((pod) => !isSkipped(pod)))
    const found = await inParallel([...groups], READS_AT_ONCE, async ([id, pods]) => {
      const workload = await this.workload(id)
      if (workload === null) return []
      const { ready, available, wanted, revision } = workload
      return [{ now: { id, ready, wanted, revision, atMs: this.nowMs }, available, pods }]
    })
    return found.flat()
  }

  /** Returns how many evicted pods the status still counts as Ready. It trusts that of a DaemonSet or a large workload. */
  readonly lagOf = once(async (id): Promise<number> => {
    const workload = await this.workload(id)
    if (workload === null || isDaemonSet(id) || workload.wanted > MOST_COUNTED_PODS) return 0
    return Math.max(0, workload.ready - (await this.withPods(id, workload)).now.ready)
  })

  /** Counts the Ready pods, because the status of a workload lags behind its pods. Also returns the other pods. */
  async withPods(id: WorkloadId, workload: Workload): Promise<{ now: Listed; unready: PodRecord[] }> {
    const { kind, namespace } = partsOf(id)
    if (!APPS_KINDS.includes(kind)) {
      const pods = (await this.#podsOfOperators(namespace)).get(id) ?? []
      return {
        now: { ...workload, readyPods: pods.filter(isServing).map(asReadyPod) },
        unready: pods.filter((pod) => !isServing(pod)),
      }
    }
    const unready: PodRecord[] = []
    const readyPods: ReadyPod[] = []
    const see = (pod: PodRecord) => {
      // A ReplicaSet replaces a terminating pod at once, so such a pod explains no loss.
      const isReplaced = pod.terminating && (kind === 'Deployment' || kind === 'ReplicaSet')
      if (workloadOf(pod) !== id || isFinished(pod) || isReplaced) return
      if (isServing(pod)) readyPods.push(asReadyPod(pod))
      else if (unready.length < MOST_UNREADY) unready.push(pod)
    }
    const search = { namespace, selector: workload.selector, mostPods: MOST_PODS_OF_WORKLOAD }
    const isWhole = await this.#step.connections.cluster.searchPods(search, see, this.#step.attempt.signal)
    return { now: { ...workload, readyPods, ...(isWhole && { ready: readyPods.length }) }, unready }
  }

  readonly #podsOfOperators = once(async (namespace) => {
    const pods: PodRecord[] = []
    const search = { namespace, selector: null, mostPods: MOST_PODS_OF_NAMESPACE }
    const see = (pod: PodRecord) => {
      if (pod.controller?.apiVersion !== 'apps/v1') pods.push(pod)
    }
    if (await this.#step.connections.cluster.searchPods(search, see, this.#step.attempt.signal))
      return byWorkloadOrRemains(pods)
    this.#crowded.add(namespace)
    this.warnings.add(
      `noderoll does not check that the pods of operators recover in namespace ${namespace}, because it has more than ${MOST_PODS_OF_NAMESPACE} pods. Protect them with disruption budgets`,
    )
    return byWorkload([])
  })
}

/** Returns a function that reads each key only once. */
function once<T>(read: (key: string) => Promise<T>): (key: string) => Promise<T> {
  const answers = new Map<string, Promise<T>>()
  return (key) => {
    const answer = answers.get(key) ?? read(key)
    answers.set(key, answer)
    return answer
  }
}

function asReadyPod(pod: PodRecord): ReadyPod {
  return { node: pod.nodeName ?? '', template: templateOf(pod) }
}
