import type { Returning } from '../../core/drain/returning.ts'
import type { Transition } from '../../core/marks/transition.ts'
import type { NodeChange, NodeRecord } from '../../core/model/node.ts'
import type { PodRecord } from '../../core/model/pods.ts'

/** The batch of a rollout, or the notice, for which a node is drained. */
export interface DrainOwner {
  /** Reads the node. Throws if the owner may no longer drain it. */
  confirm(): Promise<NodeRecord | null>
  /** True after a failure of the change, and in an undo. A budget that needs no pod then keeps no broken one. */
  readonly isRepair?: boolean
  cordonAgain(node: NodeRecord): Transition
  /** Returns the change that takes the node out of its load balancers, or returns it to them. */
  exclusion(node: NodeRecord, exclude: boolean): NodeChange | null
  /** True once the event is so near that the node must leave its load balancers, whatever still runs on it. */
  isImminent?(): boolean
  returningOf(node: NodeRecord): Returning
  /** Records that these pods are the last ones to evict of their controllers. Returns the current node. */
  recordReturning(node: NodeRecord, pods: readonly PodRecord[]): Promise<NodeRecord>
  /** Returns the seconds for an eviction now. Null means the pod's own grace period. */
  graceOf(pod: PodRecord): number | null
  /** False once the pod can no longer wait for other pods of its workload. Missing if there is no deadline. */
  mayWait?(pod: PodRecord): boolean
  /** True if an empty node would only wait for its event. Its tied pods then run for as long as they may wait. */
  readonly isEarly?: boolean
  /** The event that interrupts the node even without a drain. A refused pod then does not keep the others there. */
  readonly unavoidable?: string
}
