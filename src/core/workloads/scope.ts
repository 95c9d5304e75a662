// Which workloads a check judges, and what it remembers of them.

import { isLeft, isOutOfService, reachedBy } from '../cluster/reach.ts'
import type { Baseline } from '../model/baseline.ts'
import type { Change } from '../model/change.ts'
import { acceptedWorkloads } from '../model/change.ts'
import type { Member } from '../model/member.ts'
import { CRITICAL_CLASSES, type PodRecord } from '../model/pods.ts'
import type { RolloutSpec } from '../model/spec.ts'
import type { Disturbed, WorkloadId } from '../model/workload-state.ts'
import type { Subject } from './count.ts'
import { isExempt } from './exemptions.ts'
import type { Memory, Past } from './past.ts'
import { healthOf, isAtLeast, type Timing } from './pod-health.ts'
import { isDaemonSet, isFinished, missingPods, partsOf, workloadPolicy } from './workload.ts'

export type CheckedSpec = Pick<RolloutSpec, 'workloads' | 'settles'> & Partial<Pick<RolloutSpec, 'limits'>>

/** `failures` passes over a workload whose pods are only starting. */
export type Scrutiny = 'anyLack' | 'failures'

/** A spec can turn the checks off, but not those of a failure. */
export function areChecked(changes: readonly Change[], spec: CheckedSpec): boolean {
  const isOwed = ({ failure, baseline, workloads }: Change): boolean =>
    failure !== null && (baseline !== undefined || workloads.length > 0)
  return workloadPolicy(spec).recovery === 'wait' || changes.some(isOwed)
}

/** True while a rollout finishes or undoes the machines of an earlier attempt. */
export function isRepairing(changes: readonly Change[], members: readonly Member[], spec: CheckedSpec): boolean {
  const needsRepair = (change: Change): boolean =>
    reachedBy(change, members).some((one) => (isLeft(change, one) || isOutOfService(one)) && !one.whySkipped)
  return spec.settles === true && changes.some(needsRepair)
}

/** `open` has the evictions of this rollout. A retry also answers for those that no earlier attempt has proven. */
export function memoryOf(
  baseline: Baseline | null,
  changes: readonly Change[],
  open: readonly Disturbed[],
  { settles }: CheckedSpec,
): Memory {
  const byId = (all: readonly Disturbed[]): Map<WorkloadId, Disturbed> => new Map(all.map((one) => [one.id, one]))
  const notesOf = (some: readonly Change[]): Disturbed[] => (baseline ? some.flatMap(({ workloads }) => workloads) : [])
  const unproven = notesOf(changes.filter(({ provenAt }) => settles && provenAt === null))
  const failures = changes.flatMap(({ failure }) =>
    failure?.type === 'WorkloadsUnhealthy' || failure?.type === 'SoakFailed' ? failure : [],
  )
  const areNamed = failures.every(({ workloads }) => workloads !== undefined)
  return {
    baseline,
    evicted: byId([...open, ...unproven]),
    accepted: acceptedWorkloads(changes),
    hasFailed: failures.length > 0,
    failed: areNamed ? failures.flatMap(({ workloads = [] }) => workloads) : undefined,
  }
}

export function isSkipped({ id, workload, pods }: Omit<Subject, 'past'>, spec: CheckedSpec): boolean {
  const labels = pods.length > 0 ? pods.map((pod) => pod.labels) : [workload.selector.matchLabels]
  const { namespace } = partsOf(id)
  const isCritical = isDaemonSet(id) && pods.some(({ priorityClass }) => CRITICAL_CLASSES.includes(priorityClass))
  return (
    labels.every((own) => isExempt(id, { namespace, labels: own }, workloadPolicy(spec))) ||
    (isCritical && spec.limits?.waitsForCriticalPods === false)
  )
}

/** The pods of one workload in numbers. It only says where to look. */
export interface Tally {
  readonly id: WorkloadId
  readonly key: string
  readonly serving: number
  /** True if a pod is not serving, or has crashed. */
  readonly isTroubled: boolean
}

/** True if the workload may have lost pods, or may have healed. */
export function mayDiffer({ key, serving, isTroubled }: Tally, baseline: Baseline | null): boolean {
  if (isTroubled || serving < (baseline?.running?.[key] ?? 0)) return true
  return [baseline?.broken, baseline?.failedFirst].some((damage) => damage?.[key] !== undefined)
}

/** False if the pods alone show that nothing is new. So old damage costs no request. */
export function needsJudgement(pods: readonly PodRecord[], past: Past, timing: Timing, scrutiny: Scrutiny): boolean {
  const { before, failedFirst, had } = past
  if (before === 'asItIs') return false
  if (failedFirst.length > 0) return true
  const isFine = (pod: PodRecord): boolean =>
    isAtLeast('steady', pod, timing) || (scrutiny === 'failures' && healthOf(pod, timing) === 'starting')
  const fine = pods.filter(isFine).length
  if (before === undefined) return fine < Math.max(had ?? 0, pods.length)
  const hasMoreDamage =
    before.ready > 0 && Math.max(had ?? 0, pods.filter((pod) => !isFinished(pod)).length) - fine > missingPods(before)
  return fine !== before.ready || hasMoreDamage
}
