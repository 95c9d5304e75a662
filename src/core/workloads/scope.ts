// Which workloads a check judges, and what it remembers of them.

import { isLeft, isOutOfService, reachedBy } from '../cluster/reach.js'
import type { Baseline } from '../model/baseline.js'
import type { Change } from '../model/change.js'
import { keyOf } from '../model/machine-key.js'
import type { Member } from '../model/member.js'
import { CRITICAL_CLASSES, type PodRecord, selectsLabels } from '../model/pods.js'
import type { RolloutSpec } from '../model/spec.js'
import type { Disturbed, WorkloadId } from '../model/workload-state.js'
import type { Subject } from './count.js'
import type { Memory, Past } from './past.js'
import { isAvailable, isStarting, mayCrashAgain, type Timing } from './pod-health.js'
import { isDaemonSet, partsOf, workloadPolicy } from './workload.js'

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
  return {
    baseline,
    evicted: byId([...open, ...unproven]),
    disturbed: byId(notesOf(changes)),
    hasFailed: changes.some(({ failure }) => failure?.type === 'WorkloadsUnhealthy' || failure?.type === 'SoakFailed'),
  }
}

export function isSkipped({ id, workload, pods }: Omit<Subject, 'past'>, spec: CheckedSpec): boolean {
  const labels = pods.length > 0 ? pods.map((pod) => pod.labels) : [workload.selector.matchLabels]
  const selectors = workloadPolicy(spec).skip.filter(({ namespace }) =>
    [null, partsOf(id).namespace].includes(namespace),
  )
  const isCritical = isDaemonSet(id) && pods.some(({ priorityClass }) => CRITICAL_CLASSES.includes(priorityClass))
  return (
    labels.every((own) => selectors.some((selector) => selectsLabels(selector, own))) ||
    (isCritical && spec.limits?.waitsForCriticalPods === false)
  )
}

/** Returns the workloads of which the baseline knows some damage. They may have healed. */
export function namedIn(baseline: Baseline | null, all: () => readonly WorkloadId[]): WorkloadId[] {
  const keys = new Set([...Object.keys(baseline?.broken ?? {}), ...Object.keys(baseline?.excuses ?? {})])
  return keys.size === 0 ? [] : all().filter((id) => keys.has(keyOf(id)))
}

/** False if the pods alone show that nothing is new. So old damage costs no request. */
export function needsJudgement(pods: readonly PodRecord[], past: Past, timing: Timing, scrutiny: Scrutiny): boolean {
  const { before, excuses, mostReady } = past
  if (before === 'asItIs') return false
  const isFine = (pod: PodRecord): boolean =>
    isAvailable(pod, timing) ? !mayCrashAgain(pod, timing) : scrutiny === 'failures' && isStarting(pod, timing)
  const fine = pods.filter(isFine).length
  return before === undefined ? excuses.length > 0 || fine < Math.max(mostReady, pods.length) : fine !== before.ready
}

/** An operator's workload is as old as its oldest pod. */
export function createdAtOf(pods: readonly PodRecord[], nowMs: number): number {
  return nowMs - 1000 * pods.reduce((oldest, { ageSeconds }) => Math.max(oldest, ageSeconds ?? 0), 0)
}
