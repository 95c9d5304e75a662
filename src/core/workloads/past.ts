import { type Baseline, MOST_RUNNING } from '../model/baseline.js'
import { keyOf } from '../model/machine-key.js'
import type { PodRecord } from '../model/pods.js'
import type { Disturbed, Replicas, WorkloadId } from '../model/workload-state.js'

/** What noderoll remembers of all workloads. */
export interface Memory {
  /** Null while a rollout repairs the machines of an earlier attempt. Their damage must not hold it back. */
  readonly baseline: Baseline | null
  /** The workloads that no check has seen whole since their eviction, as they were before it. */
  readonly evicted: ReadonlyMap<WorkloadId, Disturbed>
  /** The same for all workloads that the change has ever disturbed. */
  readonly disturbed: ReadonlyMap<WorkloadId, Disturbed>
  /** True while the change has a failure of its workloads or of a soak. */
  readonly hasFailed: boolean
}

/** What noderoll remembers of one workload. */
export interface Past {
  readonly hasBaseline: boolean
  readonly sinceMs: number
  /** Missing if it was whole. `asItIs`: all its damage counts as old. */
  readonly before?: Replicas | 'asItIs' | undefined
  readonly evicted?: Disturbed | undefined
  readonly starting: Baseline['starting']
  /** How many pods were Ready or starting at the baseline. Missing if none, or if unknown. */
  readonly running?: number | undefined
  readonly excuses: readonly string[]
  /** The most Ready pods that noderoll has seen. */
  readonly mostReady: number
  /** True if it had no Ready pod at the baseline, although it was not broken: it was created or scaled up later. */
  readonly isNew: boolean
  readonly hasFailed: boolean
}

/** What this worker knows of one workload. */
interface Seen {
  readonly mostReady: number
  readonly watchedSinceMs?: number
  readonly createdAtMs?: number
}

export const WHOLE: Past = {
  hasBaseline: false,
  sinceMs: 0,
  starting: [],
  excuses: [],
  mostReady: 0,
  isNew: false,
  hasFailed: false,
}

export function pastOf(id: WorkloadId, memory: Memory, seen: Seen): Past {
  const { createdAtMs = 0, watchedSinceMs = Number.POSITIVE_INFINITY } = seen
  const { baseline } = memory
  const [key, evicted, disturbed] = [keyOf(id), memory.evicted.get(id), memory.disturbed.get(id)]
  const known = { evicted, hasFailed: memory.hasFailed && evicted !== undefined }
  if (baseline === null || key > (baseline.lastKey ?? key)) return { ...WHOLE, ...known, before: evicted ?? 'asItIs' }
  const [broken, sinceMs] = [baseline.broken[key], Date.parse(baseline.at)]
  // A worker that has watched all the time knows more: it has also seen each scaling down.
  const hasWatched = watchedSinceMs <= sinceMs
  const mostReady = Math.max(seen.mostReady, disturbed?.ready ?? 0, hasWatched ? 0 : (baseline.running?.[key] ?? 0))
  const hasNeverRun = mostReady === 0 && (hasWatched || listsAllRunning(baseline))
  return {
    ...known,
    hasBaseline: true,
    sinceMs,
    before: broken && { ready: broken[0], wanted: broken[1] },
    starting: baseline.starting,
    running: baseline.running?.[key],
    excuses: baseline.excuses[key] ?? [],
    mostReady,
    isNew: (createdAtMs > sinceMs || hasNeverRun) && !known.hasFailed,
  }
}

function listsAllRunning({ running }: Baseline): boolean {
  return running !== undefined && Object.keys(running).length < MOST_RUNNING
}

export function wasStarting({ uid }: PodRecord, { starting }: Past): boolean {
  return starting.includes(keyOf(uid))
}
