import { type Baseline, MOST_RUNNING } from '../model/baseline.ts'
import { keyOf } from '../model/machine-key.ts'
import type { Disturbed, Replicas, WorkloadId } from '../model/workload-state.ts'
import type { Surroundings } from './surroundings.ts'

/** What noderoll remembers of all workloads. */
export interface Memory {
  /** Null while a rollout repairs the machines of an earlier attempt. Their damage must not hold it back. */
  readonly baseline: Baseline | null
  /** The workloads that no check has seen whole since their eviction, as they were before it. */
  readonly evicted: ReadonlyMap<WorkloadId, Disturbed>
  /** True while the change has a failure of its workloads or of a soak. */
  readonly hasFailed: boolean
  /** The workloads of that failure. Missing if it may be any. */
  readonly failed?: readonly WorkloadId[] | undefined
  /** Set while an undo repairs machines. It applies only to a workload that lacks a pod on an undone node. */
  readonly baselineOfUndo?: Baseline | null | undefined
  /** The keys of the workloads that an undo judges only in its last check. */
  readonly awaitingUndo?: readonly string[] | undefined
  /** A person has accepted that these workloads fail on changed nodes. */
  readonly accepted?: readonly WorkloadId[]
}

/** What noderoll remembers of one workload. */
export interface Past {
  readonly hasBaseline: boolean
  readonly sinceMs: number
  /** Missing if it was whole. `asItIs`: all its damage counts as old. */
  readonly before?: Replicas | 'asItIs' | undefined
  readonly evicted?: Disturbed | undefined
  /** How many of its pods have run. Null if none ever has. */
  readonly had: number | null
  /** The key of the node of each pod that has failed before the change reached it. */
  readonly failedFirst: readonly string[]
  readonly hasFailed: boolean
}

/** Without a number, assume that the workload has run. Any further pod may come from scaling. */
const UNKNOWN = 1

export const WHOLE: Past = { hasBaseline: false, sinceMs: 0, had: UNKNOWN, failedFirst: [], hasFailed: false }

export const AS_IT_IS: Past = { ...WHOLE, before: 'asItIs' }

/** Returns a function that looks up one workload. `createdAtMs` helps only if the baseline cannot list all workloads. */
export function pastsIn(memory: Memory): (id: WorkloadId, createdAtMs?: number) => Past {
  const { baseline, evicted } = memory
  const listsAll = baseline !== null && hasRoomForMore(baseline)
  return (id, createdAtMs = 0) => {
    if (memory.awaitingUndo?.includes(keyOf(id)) || memory.accepted?.includes(id)) return AS_IT_IS
    const [key, known] = [keyOf(id), { evicted: evicted.get(id), hasFailed: hasFailedIn(memory, id) }]
    if (baseline === null || key > (baseline.lastKey ?? key))
      return { ...WHOLE, ...known, before: known.evicted ?? 'asItIs' }
    const [broken, sinceMs] = [baseline.broken[key], Date.parse(baseline.at)]
    const mayBeLeftOut = !listsAll && createdAtMs <= sinceMs
    return {
      ...known,
      hasBaseline: true,
      sinceMs,
      before: broken && { ready: broken[0], wanted: broken[1] },
      had: baseline.running?.[key] ?? (mayBeLeftOut ? UNKNOWN : null),
      failedFirst: baseline.failedFirst?.[key] ?? [],
    }
  }
}

function hasFailedIn({ hasFailed, failed }: Memory, id: WorkloadId): boolean {
  return hasFailed && (failed?.includes(id) ?? true)
}

export function hasRoomForMore({ running }: Baseline): boolean {
  return running !== undefined && Object.keys(running).length < MOST_RUNNING
}

/** Returns the entries of `failedFirst` whose nodes the change has reached since. The other pods speak for themselves. */
export function failedBeforeReach({ failedFirst }: Past, { unchanged, changed, inProgress }: Surroundings): string[] {
  if (failedFirst.length === 0) return []
  const unreached = new Set([...unchanged].filter((node) => !changed.has(node) && !inProgress.has(node)).map(keyOf))
  return failedFirst.filter((node) => !unreached.has(node))
}
