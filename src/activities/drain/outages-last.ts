import { isDetached } from '../../core/drain/detached.ts'
import { servedWorkload } from '../../core/drain/left-down.ts'
import { drainMarkOf } from '../../core/model/drain-mark.ts'
import type { NodeRecord } from '../../core/model/node.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { hasLasted, isServing, isUnschedulable, showsFault, type Timing } from '../../core/workloads/pod-health.ts'
import type { PodLookup } from '../../core/workloads/pod-lookup.ts'
import { isDaemonSet, workloadOf } from '../../core/workloads/workload.ts'

/** The drains of the other nodes need this long to move their first pods. */
const FIRST_PODS_MS = 5_000
/** As a share of `workloads.timeout`. */
const PATIENCE = 0.5
/** The job needs this long to stop, after the drain of another node has failed. */
const STOP_MS = 10_000

/**
 * In a drain of several nodes, the last pod of a workload waits while the other moved pods start. If the registry or a
 * node is broken, those show it without an outage.
 */
export class OutagesLast {
  readonly #beganMs = Date.now()
  #others: readonly WorkloadId[] | undefined
  #failedAtMs = Number.NEGATIVE_INFINITY
  #isOver = false
  readonly #limitSeconds: number

  constructor(limitSeconds: number) {
    this.#limitSeconds = limitSeconds
  }

  /** Returns the pods that must wait. */
  among(due: readonly PodRecord[], nodes: readonly NodeRecord[], pods: PodLookup, timing: Timing): PodRecord[] {
    const isLast = (pod: PodRecord): boolean =>
      workloadOf(pod) !== null &&
      (isServing(pod) || (pod.wasReady === true && !hasLasted(pod, timing))) &&
      !pods.of(workloadOf(pod) ?? '').some((other) => other.uid !== pod.uid && isServing(other))
    this.#others ??= othersOf(nodes, pods)
    const last = this.#isOver ? [] : due.filter(isLast)
    if (last.length === 0) return []
    const waitedMs = Date.now() - this.#beganMs
    const isOnItsWay = (pod: PodRecord): boolean =>
      !pod.ready &&
      !pod.terminating &&
      !isUnschedulable(pod) &&
      (pod.ageSeconds ?? 0) * 1000 < waitedMs + 2 * FIRST_PODS_MS
    const others = this.#others.filter((id) => !last.some((pod) => workloadOf(pod) === id))
    const isBusy = others.length > 0 && (waitedMs < FIRST_PODS_MS || others.some((id) => pods.of(id).some(isOnItsWay)))
    if (hasFailingSuccessor(nodes, pods, timing)) this.#failedAtMs = Date.now()
    const isPatient = isBusy && waitedMs <= Math.min(PATIENCE * timing.timeoutSeconds, this.#limitSeconds / 3) * 1000
    this.#isOver = !isPatient && Date.now() - this.#failedAtMs > STOP_MS
    return this.#isOver ? [] : last
  }
}

/** Such a pod keeps its predecessor on its node. The job cannot end meanwhile, so an outage would be in vain. */
function hasFailingSuccessor(nodes: readonly NodeRecord[], pods: PodLookup, timing: Timing): boolean {
  const waiting = closedAmong(nodes).flatMap(({ name }) => pods.on(name).filter(isDetached))
  const successorsOf = (old: PodRecord): readonly PodRecord[] => pods.of(servedWorkload(old) ?? '')
  return waiting.some((old) => isServing(old) && successorsOf(old).some((pod) => showsFault(pod, timing)))
}

function closedAmong(nodes: readonly NodeRecord[]): NodeRecord[] {
  return nodes.filter((node) => node.unschedulable && drainMarkOf(node)?.state === 'closed')
}

/** Leaves out the workloads with a volume, because those would wait for each other. */
function othersOf(nodes: readonly NodeRecord[], pods: PodLookup): WorkloadId[] {
  const selected = closedAmong(nodes)
  const leaving = selected.length > 1 ? selected.flatMap(({ name }) => pods.on(name)) : []
  const ids = leaving.flatMap((pod) => (pod.claims.length > 0 ? [] : (servedWorkload(pod) ?? [])))
  return [...new Set(ids)].filter((id) => !isDaemonSet(id))
}
