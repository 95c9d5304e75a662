// How the baseline of a change begins, learns and ends (docs/adr/0041).

import { type Baseline, MOST_RUNNING } from '../model/baseline.js'
import { type Change, union } from '../model/change.js'
import { keyOf } from '../model/machine-key.js'
import type { PodRecord } from '../model/pods.js'
import type { ClusterRecord } from '../model/record.js'
import type { Replicas, WorkloadId } from '../model/workload-state.js'
import { excusesOf } from './causes.js'
import type { Count } from './count.js'
import { gapsWith, type Judged } from './judgement.js'
import { wasStarting } from './past.js'
import { isCreatedSince, isStarting, mayCrashAgain, ROUNDING_SECONDS } from './pod-health.js'
import { isOnDeadNode, type Surroundings } from './surroundings.js'
import { byWorkload } from './workload.js'

type Level = Replicas & { readonly id: WorkloadId }

/** These limits keep a baseline below 280 kB. */
export const MOST_BROKEN = 5_000
const MOST_STARTING = 500
const MOST_EXCUSED = 300
const MOST_EXCUSES = 15
const DAY_MS = 24 * 3_600_000

/** Returns the oldest baseline of these changes. Null for new changes, and for those of version 0.5.0 or older. */
export function baselineOf({ baselines }: ClusterRecord, changes: readonly Change[]): Baseline | null {
  const named = baselines?.filter(({ at }) => changes.some(({ baseline }) => baseline === at)) ?? []
  return named.sort((a, b) => a.at.localeCompare(b.at))[0] ?? null
}

/** Stores a baseline, and gives it to the changes that `isFor` selects. */
export function withBaseline(
  record: ClusterRecord,
  baseline: Baseline,
  isFor: (change: Change) => boolean,
): ClusterRecord {
  const changes = (record.changes ?? []).map((one) => (isFor(one) ? { ...one, baseline: baseline.at } : one))
  const all = [...(record.baselines ?? []).filter(({ at }) => at !== baseline.at), baseline]
  return { ...record, changes, baselines: all.filter(({ at }) => changes.some((one) => one.baseline === at)) }
}

export function emptyBaseline(at: string, nodes: number): Baseline {
  return { at, nodes, broken: {}, starting: [], excuses: {} }
}

export function runningOf(pods: readonly PodRecord[], around: Surroundings): Baseline['running'] {
  const mayStart = (pod: PodRecord): boolean => isStarting(pod, around) && !isOnDeadNode(pod, around)
  const placed = pods.filter((pod) => pod.nodeName !== null && !pod.terminating && (pod.ready || mayStart(pod)))
  const largestFirst = [...byWorkload(placed)].sort(([, a], [, b]) => b.length - a.length)
  return Object.fromEntries(largestFirst.slice(0, MOST_RUNNING).map(([id, own]) => [keyOf(id), own.length]))
}

/** Adds what is broken now. What the changes of older versions have noted of a workload comes first. */
export function withFirstLook(empty: Baseline, counts: readonly Count[], changes: readonly Change[]): Baseline {
  const noted = changes.flatMap(({ workloads }) => workloads.map((one) => ({ ...one, ...one.excused })))
  const known = new Set([...noted.map(({ id }) => id), ...changes.flatMap(({ failure }) => failure?.underPods ?? [])])
  const others = counts.filter(({ id }) => !known.has(id))
  const starting = others.flatMap((count) => gapsWith(count, 'starting').flatMap(({ pod }) => pod?.uid ?? []))
  const levels = others.map((count) => levelOf(count, startingPods(count)))
  return withLevels({ ...empty, starting: starting.slice(0, MOST_STARTING).map(keyOf) }, [...levels, ...noted])
}

/** True if no failure is stored, and no machine has changed for a day. */
export function hasRested(changes: readonly Change[], nowMs: number): boolean {
  const lastOf = ({ touchedAt, workedAt, since }: Change): number => Date.parse(touchedAt ?? workedAt ?? since)
  return changes.every((change) => change.failure === null && nowMs - lastOf(change) > DAY_MS)
}

/** After a rest, all damage becomes old, except that for which the changed nodes answer. */
export function afterRest(baseline: Baseline, counts: readonly Count[]): Baseline {
  return withLevels(
    baseline,
    counts.map((count) => levelOf(count, startingPods(count) + gapsWith(count, 'blamed').length)),
  )
}

/** A person has accepted these workloads as they are. A pod that has just crashed can look available. */
export function afterAcceptance(baseline: Baseline, counts: readonly Count[]): Baseline {
  return withLevels(
    baseline,
    counts.map((count) => levelOf(count, -count.available.filter((pod) => mayCrashAgain(pod, count.around)).length)),
  )
}

/** Adds what a check has seen: damage that has healed, pods that never started, and witnesses. */
export function afterLook(baseline: Baseline, all: readonly Judged[]): Baseline {
  const judged = all.filter((one) => one.past.hasBaseline && one.wanted > 0 && !isPartlyDecided(one))
  const excuses = new Map(Object.entries(baseline.excuses))
  const levels = judged.map((one): Level => {
    const { id, wanted, available } = one
    const steady = available.filter((pod) => isSteady(pod, one)).length
    const found = one.verdict === 'harmed' ? [] : one.witnesses.flatMap((pod) => excusesOf(pod, available))
    if (found.length > 0) excuses.set(keyOf(id), union(one.past.excuses, found).slice(0, MOST_EXCUSES))
    else if (steady >= wanted) excuses.delete(keyOf(id))
    return { id, wanted, ready: Math.max(one.expected, steady) }
  })
  const decided = new Set(judged.flatMap(({ neverStarted }) => neverStarted.map(({ uid }) => keyOf(uid))))
  return {
    ...withLevels(baseline, levels),
    starting: baseline.starting.filter((key) => !decided.has(key)),
    excuses: Object.fromEntries([...excuses].slice(0, MOST_EXCUSED)),
  }
}

/** Only all its first pods together show whether a workload has ever run. */
function isPartlyDecided({ ready, neverStarted, pods, past, around }: Count): boolean {
  const isUndecided = (pod: PodRecord): boolean => wasStarting(pod, past) && !pod.terminating && isStarting(pod, around)
  return ready === 0 && neverStarted.length > 0 && pods.some(isUndecided)
}

/** The successor of a pod in a crash loop has no restarts yet. So it needs longer to show that the damage has healed. */
function isSteady(pod: PodRecord, { past, around }: Count): boolean {
  const isNew = isCreatedSince(pod, past.sinceMs, around.nowMs) || around.changed.has(pod.nodeName ?? '')
  return (
    !mayCrashAgain(pod, around) &&
    (pod.readySeconds ?? 0) >= (isNew ? around.timeoutSeconds + ROUNDING_SECONDS : around.proofSeconds)
  )
}

/** Without a starting or ending pod, nothing shows that the controller will ever create the missing ones. */
function startingPods(count: Count): number {
  const starting = gapsWith(count, 'starting')
  const isEnding = count.pods.some(({ terminating, overdueSeconds }) => terminating && !overdueSeconds)
  return isEnding || starting.some(({ pod }) => pod !== null) ? starting.length : 0
}

function levelOf({ id, wanted, ready }: Count, more: number): Level {
  return { id, wanted, ready: ready + more }
}

function withLevels(baseline: Baseline, levels: readonly Level[]): Baseline {
  const broken = new Map(Object.entries(baseline.broken))
  for (const { id, ready, wanted } of levels) {
    if (ready < wanted) broken.set(keyOf(id), [ready, wanted])
    else broken.delete(keyOf(id))
  }
  if (broken.size <= MOST_BROKEN) return { ...baseline, broken: Object.fromEntries(broken) }
  const kept = [...broken].sort(([a], [b]) => (a < b ? -1 : 1)).slice(0, MOST_BROKEN)
  return { ...baseline, broken: Object.fromEntries(kept), lastKey: kept.at(-1)?.[0] }
}
