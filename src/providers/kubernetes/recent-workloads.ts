// In a large cluster, each choice of a node looks at hundreds of workloads, and a plan at all of them. Reading them
// each time would make the requests of a job grow with the square of its size.

import type { WorkloadId } from '../../core/model/workload-state.ts'
import type { Workloads } from '../../ports/workloads.ts'
import type { PodCache } from './pods/pod-cache.ts'

const RECENT_MS = 15_000
/** A workload that lacks pods can change without a change of any pod, for example by fewer `replicas`. */
const INCOMPLETE_MS = 60_000

type Reads = Pick<Workloads, 'workload' | 'allWorkloads'>
type Answer = Awaited<ReturnType<Reads['workload']>>

interface Kept<T> {
  readonly atMs: number
  readonly listsOfPods: number
  answer?: T
}

/** Lets a `recent` read reuse an earlier answer. In a small cluster, each read stays fresh. */
export function withRecentReads(fresh: Reads, pods: Pick<PodCache, 'isLarge' | 'lists' | 'onChange'>): Reads {
  const single = new Map<WorkloadId, Kept<Answer>>()
  const lists = new Map<string, Kept<Awaited<ReturnType<Reads['allWorkloads']>>>>()
  pods.onChange((id) => single.delete(id))

  async function read<T>(
    all: Map<string, Kept<T>>,
    key: string,
    isValid: (kept: Kept<T>) => boolean,
    ask: () => Promise<T>,
  ): Promise<T> {
    const earlier = all.get(key)
    if (pods.isLarge && earlier?.answer && isValid(earlier)) return earlier.answer
    // If a pod changes during the request, its answer is not kept.
    const kept: Kept<T> = { atMs: Date.now(), listsOfPods: pods.lists }
    all.set(key, kept)
    kept.answer = await ask()
    return kept.answer
  }

  /** A new list of pods follows a gap in their watch. */
  function isUnchanged({ answer, atMs, listsOfPods }: Kept<Answer>): boolean {
    const isComplete = typeof answer === 'object' && answer.ready >= answer.wanted
    return listsOfPods === pods.lists && (isComplete || Date.now() - atMs < INCOMPLETE_MS)
  }

  return {
    workload: (id, signal, freshness) =>
      read(
        single,
        id,
        (kept) => freshness === 'recent' && isUnchanged(kept),
        () => fresh.workload(id, signal),
      ),
    allWorkloads: (signal, freshness) =>
      read(
        lists,
        'all',
        ({ atMs }) => freshness === 'recent' && Date.now() - atMs < RECENT_MS,
        () => fresh.allWorkloads(signal),
      ),
  }
}
