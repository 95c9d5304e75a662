// A leak ends a container only after many minutes. Many workloads have one anyway, so only a new one counts.

import type { Baseline } from '../model/baseline.ts'
import type { Change } from '../model/change.ts'
import { keyOf } from '../model/machine-key.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import { sayNames } from '../text/lists.ts'
import { sayTimeSpan } from '../time/time-span.ts'
import { longestLoopSeconds, watchSecondsAfter } from './pod-health.ts'
import { isOnChanged, isOnUnchanged, type Surroundings } from './surroundings.ts'
import { isFinished, workloadOf } from './workload.ts'

/** The runs of one leak differ by up to this factor. */
const SPREAD = 2
const MOST_WORKLOADS = 500

/** Lets the ladder see the slow crash loops that have begun with these changes. They must not hold up an undo. */
export function withSlowLoops(
  around: Surroundings,
  baseline: Baseline | null,
  changes: readonly Change[],
): Surroundings {
  if (baseline === null || changes.some(({ isUndone }) => isUndone)) return around
  const touchedAtMs = Math.max(...changes.map(({ touchedAt, since }) => Date.parse(touchedAt ?? since)))
  const calmSeconds = around.inProgress.size > 0 ? 0 : (around.nowMs - touchedAtMs) / 1000
  const crashesSinceChange = (pod: PodRecord): boolean => {
    if (pod.crash === undefined || !hasCrashedRepeatedly(pod, around)) return false
    const [{ count, ranSeconds, beganSeconds = 0, reason }, id] = [pod.crash, workloadOf(pod) ?? '']
    const hasOnlySuchRuns = secondsBeforeRun(pod, around) <= count * SPREAD * ranSeconds
    const isOld = baseline.crashing?.includes(keyOf(id)) === true
    const hasFailedBefore = changes.some(({ failedPods }) => failedPods?.some(({ workload }) => workload === id))
    // A client can crash each time that a rollout restarts its server.
    const mayBeClient = beganSeconds > calmSeconds && reason !== 'OOMKilled' && !hasFailedBefore
    return ranSeconds <= longestLoopSeconds(around) && hasOnlySuchRuns && !isOld && !mayBeClient
  }
  return { ...around, crashesSinceChange }
}

/** Remembers the workloads that crash slowly on unchanged nodes, because their eviction removes that evidence. */
export function withOldCrashes(baseline: Baseline, pods: readonly PodRecord[], around: Surroundings): Baseline {
  const crashesSlowly = ({ crash }: PodRecord): boolean =>
    crash !== undefined &&
    crash.ranSeconds > around.startSeconds &&
    crash.ranSeconds <= Math.min(crash.count, SPREAD) * longestLoopSeconds(around) &&
    crash.upSeconds <= watchSecondsAfter(crash, around.proofSeconds)
  const hasCrashedOnlyOnce = ({ crash }: PodRecord): boolean =>
    crash?.count === 1 && crash.ranSeconds > around.startSeconds && crash.upSeconds > SPREAD * crash.ranSeconds
  const unchanged = pods.filter((pod) => isOnUnchanged(pod, around) && !isFinished(pod))
  const keysOf = (some: readonly PodRecord[]): string[] => some.map((pod) => keyOf(workloadOf(pod) ?? ''))
  const disproved = new Set(keysOf(unchanged.filter(hasCrashedOnlyOnce)))
  const kept = baseline.crashing?.filter((key) => !disproved.has(key))
  const keys = new Set([...(kept ?? []), ...keysOf(unchanged.filter(crashesSlowly))])
  return keys.size === 0 && kept === undefined
    ? baseline
    : { ...baseline, crashing: [...keys].slice(0, MOST_WORKLOADS) }
}

/** Any limit leaves slower crashes, so a person must hear of them. */
export function sayRestarts(pods: readonly PodRecord[], around: Surroundings): string[] {
  const named = pods.flatMap((pod) => {
    if (pod.crash === undefined || isFinished(pod) || !hasCrashedRepeatedly(pod, around)) return []
    const { count, ranSeconds, reason = 'ended' } = pod.crash
    return `${podName(pod)} on ${pod.nodeName} (${count} restarts; last run: ${reason} after ${sayTimeSpan(ranSeconds)})`
  })
  const text = `pods have restarted repeatedly on ${around.words.changed} nodes: ${sayNames(named, 3)}`
  return named.length === 0 ? [] : [`${text}. Check them with kubectl logs --previous`]
}

/** Kubernetes reports only the last crash. The others may date from the pod's start, so a further run must fit before it. */
function hasCrashedRepeatedly(pod: PodRecord, around: Surroundings): boolean {
  const { count = 0, ranSeconds = 0 } = pod.crash ?? {}
  if (count < 2 || ranSeconds <= around.proofSeconds || !isOnChanged(pod, around)) return false
  // The time of such a pod includes the change of its node, and its count includes the boot.
  const hasStayed = (pod.ageSeconds ?? 0) - (pod.pendingSeconds ?? 0) > secondsSinceChange(pod, around)
  const before = secondsBeforeRun(pod, around)
  return hasStayed ? count > 2 && before >= around.timeoutSeconds + ranSeconds : before >= ranSeconds / SPREAD
}

/** How long the pod had been on its changed node when the crashed run began. */
function secondsBeforeRun(pod: PodRecord, around: Surroundings): number {
  const onNode = (pod.ageSeconds ?? 0) - (pod.pendingSeconds ?? 0)
  return Math.min(onNode, secondsSinceChange(pod, around)) - (pod.crash?.beganSeconds ?? 0)
}

function secondsSinceChange({ nodeName }: PodRecord, { changed, nowMs }: Surroundings): number {
  return (nowMs - (changed.get(nodeName ?? '') ?? nowMs)) / 1000
}
