import { union } from '../../core/model/change.ts'
import { keyOf } from '../../core/model/machine-key.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { isWatched } from '../../core/offer/offer-of-node.ts'
import { pastsWithUndo } from '../../core/workloads/awaiting-undo.ts'
import { provenPods } from '../../core/workloads/baseline.ts'
import { areSound } from '../../core/workloads/blame.ts'
import { countOf } from '../../core/workloads/count.ts'
import { has, type Judged, judge } from '../../core/workloads/judgement.ts'
import { AS_IT_IS, hasRoomForMore, type Memory } from '../../core/workloads/past.ts'
import { type CheckedSpec, isSkipped, mayDiffer, needsJudgement, type Scrutiny } from '../../core/workloads/scope.ts'
import type { Surroundings } from '../../core/workloads/surroundings.ts'
import { missingPods, workloadPolicy } from '../../core/workloads/workload.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import type { ClusterPods } from '../../ports/workloads.ts'
import type { Step } from '../run/define-step.ts'
import { withHeldVolume } from './held-volumes.ts'
import { once, READS_AT_ONCE, type WorkloadReader } from './workload-reader.ts'

const UNLISTED =
  'noderoll can overlook a workload that has no pod at all, because it may not list workloads. Add this rule to its ClusterRole: {apiGroups: [apps], resources: [deployments, statefulsets, daemonsets], verbs: [list]}'

interface Sources {
  readonly step: Step
  readonly spec: CheckedSpec
  readonly reader: WorkloadReader
  readonly pods: ClusterPods
  readonly memory: Memory
  readonly around: Surroundings
  /** How long the check has waited for one workload. Default: as long as for all. */
  readonly clockOf?: ((id: WorkloadId) => number) | undefined
}

/** One look at the workloads of the cluster. It leaves out those that are deleted or skipped. */
export interface Survey extends Sources {
  of(ids: readonly WorkloadId[]): Promise<Judged[]>
  /** Adds each workload whose pods may differ from the baseline. */
  withTroubled(ids: readonly WorkloadId[], scrutiny?: Scrutiny): Promise<Judged[]>
  /** Also asks the controllers for pods that they have not created. This costs a list of all workloads. */
  withAll(ids: readonly WorkloadId[]): Promise<Judged[]>
  /** By key, the pods of the workloads that have grown, or that this look has found to be gone. */
  resized(): Map<string, number>
}

export function surveyOf(sources: Sources): Survey {
  const { spec, reader, pods, memory, around } = sources
  const { baseline } = memory
  const pastOf = pastsWithUndo(memory, pods, around)
  const judgeOnce = once(judgeNow)
  const guards = { workloads: { ...workloadPolicy(spec), recovery: 'wait' } } as const
  const gone = new Set<string>()
  return { ...sources, of, withTroubled, withAll, resized }

  async function of(ids: readonly WorkloadId[]): Promise<Judged[]> {
    return (await inParallel(ids, READS_AT_ONCE, judgeOnce)).flat()
  }

  async function withTroubled(ids: readonly WorkloadId[], scrutiny: Scrutiny = 'anyLack'): Promise<Judged[]> {
    const troubled = pods
      .tallies()
      .filter(
        (tally) => mayDiffer(tally, baseline) && needsJudgement(pods.of(tally.id), pastOf(tally.id), around, scrutiny),
      )
    return of(union(ids, [...troubled.map(({ id }) => id), ...(await withoutPods())]))
  }

  async function withAll(ids: readonly WorkloadId[]): Promise<Judged[]> {
    const all = await reader.allWorkloads()
    if (all === 'forbidden') reader.warnings.add(UNLISTED)
    const incomplete = all === 'forbidden' ? pods.tallies() : all.filter((one) => missingPods(one) > 0)
    return withTroubled(
      union(
        ids,
        incomplete.map(({ id }) => id),
      ),
    )
  }

  /** The baseline has only keys. If this worker has seen no pod for one of them, a list must find its workload. */
  async function withoutPods(): Promise<WorkloadId[]> {
    const running = baseline?.running ?? {}
    const unseen = new Set(Object.keys(running).filter((key) => running[key] !== 0))
    for (const { key } of pods.tallies()) unseen.delete(key)
    const all = unseen.size === 0 ? [] : await reader.allWorkloads()
    if (all === 'forbidden') return []
    const found = all.filter(({ id }) => unseen.delete(keyOf(id)))
    for (const key of unseen) gone.add(key)
    return found.map(({ id }) => id)
  }

  function resized(): Map<string, number> {
    const sizes = new Map([...gone].map((key) => [key, 0]))
    if (baseline === null) return sizes
    const unlisted = hasRoomForMore(baseline) ? 0 : Infinity
    for (const { id, key, serving } of pods.tallies()) {
      const had = baseline.running?.[key] ?? unlisted
      const proven = serving > had ? provenPods(pods.of(id), Date.parse(baseline.at), around) : 0
      if (proven > had) sizes.set(key, proven)
    }
    return sizes
  }

  async function judgeNow(id: WorkloadId): Promise<Judged[]> {
    const workload = await reader.workload(id)
    const own = await Promise.all(pods.of(id).map((pod) => withHeldVolume(pod, sources)))
    if (workload === null || isSkipped({ id, workload, pods: own }, spec)) {
      if (own.length === 0 && pastOf(id).had !== null) gone.add(keyOf(id))
      return []
    }
    const waitedSeconds = sources.clockOf?.(id) ?? around.waitedSeconds
    const subject = {
      id,
      workload,
      pods: own,
      past: around.accepts?.(id) ? AS_IT_IS : pastOf(id, workload.createdAtMs),
    }
    const count = countOf(subject, { ...around, waitedSeconds, hasSoundNeighbors })
    const budgets = has(count, 'foreign', 'deadNode') ? await reader.budgetsFor(own) : []
    return [judge(count, { ...guards, budgets })]
  }

  function hasSoundNeighbors({ uid, nodeName }: PodRecord): boolean {
    const neighbors = pods.on(nodeName ?? '').filter((pod) => pod.uid !== uid && isWatched(pod, guards.workloads))
    return areSound(neighbors, pastOf, around)
  }
}
