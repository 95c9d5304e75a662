import { keyOf } from '../change/machine-key.js'
import type { Baseline } from '../model/baseline.js'
import type { PodRecord } from '../pods.js'
import type { Disturbed } from './ledger.js'
import type { Replicas, WorkloadId } from './workload.js'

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
  readonly excuses: readonly string[]
  /** The most Ready pods that noderoll has seen. */
  readonly mostReady: number
  /** True if it was created after the baseline. */
  readonly isNew: boolean
  readonly hasFailed: boolean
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

export function pastOf(id: WorkloadId, memory: Memory, seenReady: number, createdAtMs = 0): Past {
  const { baseline } = memory
  const [key, evicted, disturbed] = [keyOf(id), memory.evicted.get(id), memory.disturbed.get(id)]
  const known = { evicted, hasFailed: memory.hasFailed && evicted !== undefined }
  if (baseline === null || key > (baseline.lastKey ?? key)) return { ...WHOLE, ...known, before: evicted ?? 'asItIs' }
  const [broken, sinceMs] = [baseline.broken[key], Date.parse(baseline.at)]
  return {
    ...known,
    hasBaseline: true,
    sinceMs,
    before: broken && { ready: broken[0], wanted: broken[1] },
    starting: baseline.starting,
    excuses: baseline.excuses[key] ?? [],
    mostReady: Math.max(seenReady, disturbed?.ready ?? 0),
    isNew: createdAtMs > sinceMs && !known.hasFailed,
  }
}

export function wasStarting({ uid }: PodRecord, { starting }: Past): boolean {
  return starting.includes(keyOf(uid))
}
