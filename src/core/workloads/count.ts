import type { PodRecord } from '../model/pods.ts'
import type { Replicas, WorkloadId } from '../model/workload-state.ts'
import { type Gap, gapsOf, type Lack } from './causes.ts'
import { hasOldDamageHealed } from './healed-damage.ts'
import type { Past } from './past.ts'
import {
  brokenSeconds,
  failingSeconds,
  isAvailable,
  isStarting,
  isUnschedulable,
  ROUNDING_SECONDS,
} from './pod-health.ts'
import { isOnChanged, isOnDeadNode, isOrphan, type Surroundings } from './surroundings.ts'
import {
  expectedPods,
  isDaemonSet,
  isFinished,
  isOfOperator,
  isReplacedAtOnce,
  missingPods,
  type Workload,
} from './workload.ts'

/** One workload, as a check has read it. */
export interface Subject {
  readonly id: WorkloadId
  readonly workload: Workload
  readonly pods: readonly PodRecord[]
  readonly past: Past
}

/** `ready` counts only the available pods. */
export interface Count extends Subject, Replicas {
  readonly around: Surroundings
  readonly available: readonly PodRecord[]
  /** What the baseline demands. */
  readonly expected: number
  /** One for each expected pod that is not available. Also the extra pods for which the change answers. */
  readonly gaps: readonly Gap[]
  /** Old damage, and the extra pods of an update. */
  readonly oldGaps: readonly Gap[]
  /** How many of its pods have run, by the baseline or by their own status. Null if none ever has. */
  readonly had: number | null
}

export function countOf(subject: Subject, around: Surroundings): Count {
  const present = presentPods(subject, around)
  const isUp = (pod: PodRecord): boolean => isAvailable(pod, around) && !isOrphan(pod, around)
  const [available, unavailable] = [present.filter(isUp), present.filter((pod) => !isUp(pod))]
  const [ready, wanted] = [available.length, wantedOf(subject, present, around)]

  const expected = expectedOf(subject, { ready, wanted }, unavailable, around)

  const lacks = oldestFirst(unavailable, Math.max(0, wanted - present.length), subject.past, around)
  const firstLost = lacks.length - Math.max(0, expected - ready)
  const counted = { ...subject, around, available, ready, wanted, expected, had: hadOf(subject, ready) }
  const extra = gapsOf(lacks.slice(0, firstLost), counted)
  // The surge pod of a deploy is younger, and must not take the place of a pod that the change has broken.
  const hasOnlyNewDamage = ready < expected && subject.past.before === undefined
  const owed = extra.filter(
    (gap) => (hasOnlyNewDamage && gap.cause === 'blamed') || mayRepeatFailure(gap, subject.past, around),
  )
  return {
    ...counted,
    oldGaps: extra.filter((gap) => !owed.includes(gap)),
    gaps: [...gapsOf(lacks.slice(firstLost), counted), ...owed],
  }
}

/** A restart after a failure can fill the workload on old nodes. Then only its extra pod shows that the cause stays. */
function mayRepeatFailure({ pod, cause }: Gap, { hasFailed, evicted, before }: Past, around: Surroundings): boolean {
  const wasWholeBeforeFailure = hasFailed && evicted !== undefined && before === undefined
  return wasWholeBeforeFailure && pod !== null && isOnChanged(pod, around) && ['blamed', 'starting'].includes(cause)
}

/** A pod shows that it was Ready, even if no check has seen that. */
export function hadOf({ past, pods }: Pick<Subject, 'past' | 'pods'>, ready: number): number | null {
  const shown = ready + pods.filter(({ wasReady, terminating }) => wasReady && !terminating).length
  const most = Math.max(shown, past.had ?? 0, past.evicted?.ready ?? 0)
  return most > 0 ? most : past.had
}

function expectedOf(
  { id, past, pods }: Subject,
  { ready, wanted }: Replicas,
  unavailable: readonly PodRecord[],
  around: Surroundings,
): number {
  const { before = { ready: wanted, wanted } } = past
  if (before === 'asItIs') return Math.min(ready, wanted)
  if (hasOldDamageHealed({ past, pods }, around, (pod) => isAvailable(pod, around))) return wanted
  // A pod that was starting at the baseline, and has never become Ready, is old damage too.
  const neverStarted = unavailable.filter((pod) => isDownSinceBaseline(pod, past, around) && !isStarting(pod, around))
  return Math.min(demandedPods(id, before, wanted), Math.max(past.had ?? 0, wanted - neverStarted.length))
}

/** A ReplicaSet that shrinks removes its broken pods first, so the share of its Ready pods does not fall. */
function demandedPods(id: WorkloadId, before: Replicas, wanted: number): number {
  const hasShrunk = isReplacedAtOnce(id) && wanted < before.wanted
  if (!hasShrunk)
    return answersForGrowth(id, before) ? Math.max(0, wanted - missingPods(before)) : expectedPods(before, wanted)
  const sameShare = Math.floor((wanted * before.ready) / before.wanted)
  return Math.min(wanted, before.ready, Math.max(1, sameShare))
}

/**
 * True if the further pods of a workload must run, although it has old damage. A DaemonSet grows with each spare, also
 * with that of a node on which it was broken. The verification of that spare decides.
 */
function answersForGrowth(id: WorkloadId, before: Replicas): boolean {
  return before.ready > 0 && !isDaemonSet(id)
}

/** If only failed pods of an operator are left, such as a crashed virtual machine, one of them counts. */
function presentPods({ id, pods }: Subject, around: Surroundings): PodRecord[] {
  if (isDaemonSet(id)) return pods.filter((pod) => !isFinished(pod) && !isOnDeadNode(pod, around))
  const present = pods.filter((pod) => !isFinished(pod) && !(pod.terminating && isReplacedAtOnce(id)))
  if (present.length > 0 || !isOfOperator(id)) return present
  return pods.filter(({ phase, terminating }) => phase === 'Failed' && !terminating).slice(0, 1)
}

function wantedOf({ id, workload, pods, past }: Subject, present: readonly PodRecord[], around: Surroundings): number {
  // The number of an operator's pods falls with each eviction, so only the count before it shows how many it wants.
  if (isOfOperator(id)) return Math.max(present.filter((pod) => !pod.terminating).length, past.evicted?.wanted ?? 0)
  if (!isDaemonSet(id)) return workload.wanted
  // The status leaves out a pod whose node was tainted later, and can count nodes that are gone.
  const nodes = new Set(present.map(({ nodeName, name }) => nodeName ?? name))
  const dead = pods.filter((pod) => isOnDeadNode(pod, around)).length
  return Math.max(nodes.size, Math.min(workload.wanted - dead, around.living.size))
}

export function isDownSinceBaseline(pod: PodRecord, { sinceMs }: Past, { nowMs }: Surroundings): boolean {
  return !pod.ready && failingSeconds(pod) + 2 * ROUNDING_SECONDS >= (nowMs - sinceMs) / 1000
}

/** The baseline has only numbers, because damage moves with its pod. The longest failures count as the old ones. */
function oldestFirst(pods: readonly PodRecord[], uncreated: number, past: Past, around: Surroundings): Lack[] {
  const { inProgress } = around
  const secondsOf = (pod: PodRecord): number => {
    if (isDownSinceBaseline(pod, past, around)) return Number.MAX_SAFE_INTEGER
    if (inProgress.has(pod.nodeName ?? '') || (isUnschedulable(pod) && inProgress.size > 0)) return -1
    return brokenSeconds(pod, around)
  }
  const sorted = [...pods].sort((a, b) => secondsOf(b) - secondsOf(a))
  return [
    ...sorted.filter((pod) => !isStarting(pod, around)),
    ...Array<Lack>(uncreated).fill(null),
    ...sorted.filter((pod) => isStarting(pod, around)),
  ]
}
