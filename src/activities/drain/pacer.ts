import { isDetached } from '../../core/drain/detached.js'
import { selectsPod } from '../../core/drain/filters.js'
import type { Pace } from '../../core/drain/pace.js'
import type { Standing } from '../../core/drain/standing.js'
import { type BudgetRecord, type PodRecord, podName } from '../../core/pods.js'
import type { DrainPolicy } from '../../core/spec.js'
import { byWorkload, type WorkloadId } from '../../core/workloads/workload.js'
import { PortError } from '../../ports/errors.js'
import { inParallel } from '../../ports/in-parallel.js'
import type { Step } from '../run/define-step.js'
import { READS_AT_ONCE, WorkloadReader } from '../workloads/workload-reader.js'
import type { DrainOwner } from './drain-owner.js'
import { PacedWorkload, type Pacing, type Turn } from './paced-workload.js'

/** No event reports the end of `minReadySeconds`, or of a wait for the scheduler. These checks send no request. */
const CHECK_AGAIN_MS = 250

interface PacedDrain {
  readonly policy: DrainPolicy
  readonly limitSeconds: number
  readonly pace?: Pace
}

type Paced = Extract<Standing, { kind: 'paced' }>

export interface Pacer {
  readonly warnings: ReadonlySet<string>
  /** True once a pod was released after it had to wait. */
  hasAdvanced(): boolean
  /** Returns, by UID, why a pod must not be evicted yet. The caller must evict the other pods. */
  hold(due: readonly PodRecord[]): Promise<ReadonlyMap<string, Standing>>
  close(): void
}

/** Holds back the evictions that would take more from a workload than `workloads.maxUnavailable` allows. */
export function pacer(step: Step, drain: PacedDrain, owner: DrainOwner, onChange: () => void): Pacer {
  const { policy, limitSeconds } = drain
  const warnings = new Set<string>()
  const released = new Set<string>()
  const workloads = new Map<WorkloadId, PacedWorkload>()
  const forbidden = new Set<WorkloadId>()
  let waiting = new Map<string, Paced>()
  let hasAdvanced = false
  let timer: NodeJS.Timeout | undefined
  let knownBudgets: Promise<readonly BudgetRecord[]> | undefined
  return {
    warnings,
    hasAdvanced: () => hasAdvanced,
    hold: async (due) => (drain.pace === undefined ? waiting : hold(drain.pace, due)),
    close: () => {
      clearTimeout(timer)
      for (const workload of workloads.values()) workload.close()
    },
  }

  async function hold(pace: Pace, due: readonly PodRecord[]): Promise<ReadonlyMap<string, Paced>> {
    const isPaced = (pod: PodRecord): boolean =>
      pod.ready &&
      !isDetached(pod) &&
      owner.mayWait?.(pod) !== false &&
      !pace.policy.skip.some((one) => selectsPod(one, pod))
    const fresh = due.filter(({ uid }) => !released.has(uid))
    const reader = new WorkloadReader(step)
    const now = new Map<string, Paced>()
    const errors: unknown[] = []
    // Let all reads end before an error ends the drain. A late read could otherwise open a watch that nothing closes.
    await inParallel([...byWorkload(fresh.filter(isPaced))], READS_AT_ONCE, async ([id, pods]) => {
      const turn = await turnOf(pace, id, pods, reader).catch((error: unknown) => void errors.push(error))
      if (turn === undefined) return
      const next = isForced() ? pods : turn.next
      for (const pod of next.filter((one) => !turn.next.includes(one)))
        warnings.add(`noderoll evicted pod ${podName(pod)} although ${turn.why}. The reason is drain.onBlocked: force`)
      for (const { uid } of next) released.add(uid)
      hasAdvanced ||= turn.next.some(({ uid }) => waiting.has(uid))
      for (const { uid } of pods) if (!released.has(uid)) now.set(uid, { kind: 'paced', why: turn.why })
      if (next.length === pods.length) workloads.get(id)?.close()
    })
    for (const warning of reader.warnings) warnings.add(warning)
    if (errors.length > 0) throw errors[0]
    for (const { uid } of fresh) if (!now.has(uid)) released.add(uid)
    waiting = now
    clearTimeout(timer)
    if (now.size > 0) timer = setTimeout(onChange, CHECK_AGAIN_MS)
    return now
  }

  function isForced(): boolean {
    return policy.onBlocked === 'force' && step.attempt.sinceScheduledMs() >= policy.force.drainOlderThanSeconds * 1000
  }

  async function turnOf(pace: Pace, id: WorkloadId, pods: readonly PodRecord[], reader: WorkloadReader): Promise<Turn> {
    if (forbidden.has(id)) return { next: pods, why: '' }
    const pacing: Pacing = { step, pace, limitSeconds, released, budgets, onChange }
    const workload = workloads.get(id) ?? new PacedWorkload(id, pacing)
    workloads.set(id, workload)
    try {
      return await workload.turn(pods, reader)
    } catch (error) {
      if (!(error instanceof PortError) || !error.notAllowed) throw error
      forbidden.add(id)
      warnings.add(`noderoll evicted the pods of ${id} at once, because it lacks a permission: ${error.message}`)
      return { next: pods, why: '' }
    }
  }

  function budgets(): Promise<readonly BudgetRecord[]> {
    knownBudgets ??= step.connections.cluster.budgets(null, step.attempt.signal).catch((error: unknown) => {
      knownBudgets = undefined
      throw error
    })
    return knownBudgets
  }
}
