import { groupBy } from '../model/group-by.ts'
import type { NodeRecord } from '../model/node.ts'
import type { PodRecord } from '../model/pods.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { isPlaceholder } from './pod-health.ts'
import { type Amounts, less, type Room, requestsOf, roomOn } from './room.ts'
import { byWorkload, isFinished, isReplacedAtOnce, workloadOf } from './workload.ts'

/** The name under which a lookup has the pods without a node. */
export const NO_NODE = ''

/** The pods of a cluster. A decision asks only for those that it needs, because there can be 150,000. */
export interface PodLookup {
  of(id: WorkloadId): PodRecord[]
  /** Leaves out finished pods. */
  on(node: string): PodRecord[]
  /** The sum for the pods that take room there. */
  requestedOn(node: string): Amounts
  /** `matches` must not read the times of a pod. */
  where(matches: (pod: PodRecord) => boolean): PodRecord[]
}

/** A lookup in a list, in which a plan can try out its drains. */
export class ListedPods implements PodLookup {
  readonly #byNode: Map<string, PodRecord[]>
  readonly #byWorkload: Map<WorkloadId, PodRecord[]>

  constructor(pods: readonly PodRecord[]) {
    this.#byNode = byNode(pods.filter((pod) => !isFinished(pod)))
    this.#byWorkload = byWorkload(pods)
  }

  of(id: WorkloadId): PodRecord[] {
    return this.#byWorkload.get(id) ?? []
  }

  on(node: string): PodRecord[] {
    return this.#byNode.get(node) ?? []
  }

  requestedOn(node: string): Amounts {
    return requestsOf(this.on(node).filter(takesRoom))
  }

  where(matches: (pod: PodRecord) => boolean): PodRecord[] {
    return [...this.#byNode.values()].flat().filter(matches)
  }

  move(pod: PodRecord, nodeName: string): void {
    const [moved, from, id] = [{ ...pod, nodeName }, pod.nodeName ?? NO_NODE, workloadOf(pod)]
    this.#byNode.set(
      from,
      this.on(from).filter((one) => one !== pod),
    )
    this.#byNode.set(nodeName, [...this.on(nodeName), moved])
    if (id !== null)
      this.#byWorkload.set(
        id,
        this.of(id).map((one) => (one === pod ? moved : one)),
      )
  }
}

/** The pods of the node are read only for a pod that fits there otherwise. */
export function roomNow(node: NodeRecord, lookup: PodLookup): Room {
  const { free } = roomOn(node, [])
  return { node, free: less(free, lookup.requestedOn(node.name)), pods: () => lookup.on(node.name) }
}

/** A placeholder gives way to each other pod. A terminating pod of a ReplicaSet already has its successor. */
export function takesRoom(pod: PodRecord): boolean {
  return !isFinished(pod) && !isPlaceholder(pod) && !(pod.terminating && isReplacedAtOnce(workloadOf(pod) ?? ''))
}

export function byNode(pods: readonly PodRecord[]): Map<string, PodRecord[]> {
  return groupBy(pods, ({ nodeName }) => nodeName ?? NO_NODE)
}
