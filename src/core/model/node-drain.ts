// A job that only drains nodes (docs/design/jobs.md#drain-and-move). With `to`, it is a move. Without it, it is a maintenance.

import type { LostData } from '../findings/lost-data.ts'
import type { SomeNodes } from './nodes-so-far.ts'
import type { TestPodSettings } from './test-pod.ts'
import type { Disturbed, WorkloadId } from './workload-state.ts'

/** The provider of a drain. It shows each Node as a machine that always runs. */
export const NODES_PROVIDER = 'nodes'
/** The one pool of a drain. It has the drained nodes and the new ones. */
export const MOST_DRAINED = 500
export const DRAIN_POOL = 'drained nodes'

/** Each selector has the syntax of kubectl. */
export interface NodeDrain {
  readonly names?: readonly string[] | undefined
  readonly selector?: string | undefined
  readonly to?: string | undefined
  /** What happens to a pod without room. Missing means that noderoll refuses the drain. */
  readonly withoutRoom?: 'autoscaler' | 'acceptPending' | undefined
  /** Only for a move. */
  readonly soakSeconds?: number | undefined
  readonly testPod?: TestPodSettings | undefined
  /** No missing member of these workloads counts, and no doubt. Each is `namespace/name`, in which `*` stands for any text. */
  readonly ignore?: readonly string[] | undefined
  /** Only in a forecast: why new nodes cannot be judged yet. */
  readonly starting?: readonly string[] | undefined
}

/** What the open change of a drain knows. */
export interface StoredDrain extends NodeDrain {
  /** The workloads with a pod that no other node can run. */
  readonly tied?: readonly WorkloadId[] | undefined
  /** Those of an unfinished drain of the same nodes. */
  readonly wereTied?: readonly WorkloadId[] | undefined
  /** The checks of the test pod that an old node has passed, or why there are none. */
  readonly passed?: readonly string[] | undefined
  readonly whyUntested?: string | undefined
  /** What the test pod could not try. That is no doubt, because no user could remove it. */
  readonly gap?: string | undefined
  /** The keys of the new nodes that have passed the same checks. */
  readonly tested?: readonly string[] | undefined
  /** The workloads that have crashed on a new node during the soak. A deploy would remove that evidence. */
  readonly crashed?: readonly WorkloadId[] | undefined
  /** When the soak began, by the clock of the API server, and the workloads that have gone down since. */
  readonly soakAtMs?: number | undefined
  readonly wereDown?: readonly WorkloadId[] | undefined
  /** The jobs that have failed there, and those that have succeeded. Their pods may be gone by the end. */
  readonly failedJobs?: readonly string[] | undefined
  readonly succeededJobs?: readonly string[] | undefined
}

/** What an unfinished maintenance leaves for its retry to watch. */
export interface Unwatched {
  /** The keys of its nodes. */
  readonly nodes: readonly string[]
  readonly workloads: readonly Disturbed[]
  readonly tied: readonly WorkloadId[]
}

/** Each list has at most 100 names. */
export interface PlannedMoves {
  readonly podCount: number
  readonly pods: readonly { readonly name: string; readonly node: string }[]
  readonly workloadCount: number
  /** Each is `namespace/name`, of a workload, a Job or a bare pod. */
  readonly workloads: readonly string[]
}

/** A reason to keep the old nodes after a move. Its text can change between releases; its code does not. */
export interface MoveDoubt {
  readonly code: string
  readonly why: string
  /** With these names in `drainNodes.ignore`, it would not count. */
  readonly names?: readonly string[] | undefined
}

export interface FailingPod {
  readonly workload: WorkloadId
  readonly pod: string
}

/** What a drain has left. */
export interface DrainAccount extends Pick<NodeDrain, 'selector' | 'to'> {
  /** All nodes that the job has selected. */
  readonly nodes: SomeNodes
  readonly emptied: SomeNodes
  /** Those that are cordoned after its end. */
  readonly cordoned: SomeNodes
  /** True if they keep their annotations against scale-down. */
  readonly areProtected: boolean
  /** How many workloads have had a pod on the emptied nodes. */
  readonly movedWorkloads: number
  /** The first of those whose pods have all found another node. */
  readonly moved?: readonly WorkloadId[] | undefined
  /** The moved workloads that have a Pending pod. */
  readonly waiting: readonly WorkloadId[]
  /** The pods that the emptied nodes still have, for example because the job skips them. Missing if there are none. */
  readonly staying?: readonly string[] | undefined
  /** Only after a maintenance has stopped: the moved pods that fail. Its retry has moved none, and must still know them. */
  readonly failing?: readonly FailingPod[] | undefined
  /** The moved workloads of a move that have a pod on neither an old nor a new node. Missing if there are none. */
  readonly elsewhere?: readonly WorkloadId[] | undefined
  /** Only for a move that is done: how many workloads run on the new nodes, and for how long noderoll has watched. */
  readonly watched?: { readonly workloads: number; readonly seconds: number } | undefined
  /** Only for a move that is done. Without any, its result has `allClear`. */
  readonly doubts?: readonly MoveDoubt[] | undefined
  /** The names whose doubts `drainNodes.ignore` has dismissed. Missing if there are none. */
  readonly ignored?: readonly string[] | undefined
  /** The CronJobs that noderoll has not seen run on a new node. Missing if there are none. */
  readonly unseenJobs?: readonly string[] | undefined
  /** What it could not test on the new nodes. Missing if there is nothing. */
  readonly untested?: readonly string[] | undefined
  /** Only in the record of a drain that is done. */
  readonly lostData?: LostData | undefined
  /** The commands that repeat the job, and that take a move back. */
  readonly command?: readonly string[] | undefined
  readonly wayBack?: readonly string[] | undefined
}

export function hasNoMachines({ machines }: { readonly machines: { readonly provider: string } }): boolean {
  return machines.provider === NODES_PROVIDER
}

export function drainAmong(changes: readonly { readonly drain?: StoredDrain | undefined }[]): StoredDrain | undefined {
  return changes.find(({ drain }) => drain !== undefined)?.drain
}

export function isMove(drain: Pick<NodeDrain, 'to'> | undefined): boolean {
  return drain?.to !== undefined
}

export function isMaintenance(drain: Pick<NodeDrain, 'to'> | undefined): boolean {
  return drain !== undefined && !isMove(drain)
}

/** True if a Pending pod of this workload may wait for a drained node. In each other job, that node returns. */
export function mayAwaitItsNode(id: WorkloadId | null, drain: StoredDrain | undefined): boolean {
  return (
    drain === undefined ||
    drain.withoutRoom === 'acceptPending' ||
    (drain.tied ?? drain.wereTied)?.includes(id ?? '') === true
  )
}
