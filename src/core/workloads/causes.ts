import { keyOf } from '../model/machine-key.js'
import type { PodRecord } from '../model/pods.js'
import type { WorkloadId } from '../model/workload-state.js'
import type { Past } from './past.js'
import {
  failingSeconds,
  isCreatedSince,
  isLooping,
  isPlaceholder,
  isStarting,
  isUnschedulable,
  OPERATOR_SECONDS,
} from './pod-health.js'
import { isLate, isOnDeadNode, type Surroundings } from './surroundings.js'
import { isDaemonSet, isOfOperator, partsOf, templateOf, type Workload } from './workload.js'

/**
 * Why a workload lacks one pod. All checks use these words.
 * - `scaled`: the workload never had this pod, and the cluster has no room for it.
 * - `deadNode`: it was lost with its node.
 * - `optional`: it is a placeholder, or its operator may no longer want it.
 * - `starting`: it is on its way.
 * - `needsNode`: it waits for a node in progress.
 * - `foreign`: it fails, and nothing points to the change.
 * - `blamed`: it fails on a changed node, or has not returned after its eviction.
 */
export type Cause = 'scaled' | 'deadNode' | 'optional' | 'starting' | 'needsNode' | 'foreign' | 'blamed'

/** A pod that is not available. Null if its controller has not created it. */
export type Lack = PodRecord | null

export interface Gap {
  readonly pod: Lack
  readonly cause: Cause
}

interface Facts {
  readonly id: WorkloadId
  readonly workload: Workload
  readonly pods: readonly PodRecord[]
  readonly available: readonly PodRecord[]
  readonly past: Past
  readonly around: Surroundings
}

/** A ReplicaSet replaces a deleted pod within this time. */
const REPLACEMENT_SECONDS = 5

export function withCauses(
  facts: Facts,
  { old, lost, sinceBaseline }: Readonly<Record<'old' | 'lost' | 'sinceBaseline', readonly Lack[]>>,
): { readonly gaps: Gap[]; readonly oldGaps: Gap[]; readonly witnesses: PodRecord[] } {
  const witnesses = sinceBaseline.flatMap((pod) => (pod && isWitness(pod, facts) ? pod : []))
  const witnessed = witnessedTemplates(witnesses, lost, facts)
  const gapsOf = (lacks: readonly Lack[]): Gap[] => {
    const placed = lacks.flatMap((pod) => (pod && !isUnschedulable(pod) ? pod : []))
    const gaps = placed.map((pod): Gap => ({ pod, cause: causeOfPlaced(pod, facts, witnessed) }))
    let ahead = facts.available.length + gaps.filter(({ cause }) => cause !== 'foreign').length
    for (const pod of lacks.filter((one) => one === null || isUnschedulable(one))) {
      // A StatefulSet creates a pod only after the earlier ones are Ready.
      const earlier = pod === null && partsOf(facts.id).kind === 'StatefulSet' ? gaps[0]?.cause : undefined
      const cause = causeOfUnplaced(pod, ahead++, facts)
      gaps.push({ pod, cause: cause === 'scaled' ? cause : (earlier ?? cause) })
    }
    return gaps
  }
  return { gaps: gapsOf(lost), oldGaps: gapsOf(old), witnesses }
}

/** If a template still runs somewhere, each witness excuses only one pod on a changed node. */
function witnessedTemplates(witnesses: readonly PodRecord[], lost: readonly Lack[], facts: Facts): Set<string> {
  const { available, around } = facts
  const onChanged = lost.filter((pod) => pod && around.changed.has(pod.nodeName ?? '') && !isStarting(pod, around))
  const convincing = witnesses.filter((pod) => onChanged.length <= witnesses.length || !runsAmong(available, pod))
  return new Set(convincing.map(templateOf))
}

function causeOfPlaced(pod: PodRecord, facts: Facts, witnessed: ReadonlySet<string>): Cause {
  const { inProgress, changed } = facts.around
  const node = pod.nodeName ?? ''
  if (inProgress.has(node)) return pod.terminating && !pod.overdueSeconds ? 'starting' : 'needsNode'
  if (isOnDeadNode(pod, facts.around) || waitsForDeadNode(pod, facts)) return 'deadNode'
  if (isOnItsWay(pod, facts)) return 'starting'
  const isSuspect = changed.has(node) || isSuccessor(pod, facts)
  return isSuspect && !witnessed.has(templateOf(pod)) && !wasExcused(pod, facts) ? 'blamed' : 'foreign'
}

/** `ahead`: how many pods of the workload have a place, or come before this one. */
function causeOfUnplaced(pod: Lack, ahead: number, facts: Facts): Cause {
  const { id, workload, past, around } = facts
  if (pod !== null && isPlaceholder(pod)) return 'optional'
  if (pod !== null && waitsForDeadNode(pod, facts)) return 'deadNode'
  const had = Math.max(past.mostReady, past.evicted?.ready ?? 0, past.isNew ? 0 : 1)
  if (ahead >= had) return 'scaled'
  if (pod === null && isOfOperator(id))
    return around.waitedSeconds < OPERATOR_SECONDS && !isLate(around) ? 'starting' : 'optional'
  if ((pod !== null || isDaemonSet(id)) && around.inProgress.size > 0) return 'needsNode'
  if (pod === null && workload.whyNoPods === null && !isLate(around)) return 'starting'
  // Nothing shows which pods a lost node had. So it explains a lack of room for half of them, and one evicted pod.
  const owed = isDaemonSet(id) ? 0 : (past.evicted?.ready ?? 0) - ahead
  if (pod !== null && 2 * ahead >= had && around.lostNodes >= Math.max(1, owed)) return 'deadNode'
  return owed > 0 ? 'blamed' : 'foreign'
}

function isOnItsWay(pod: PodRecord, facts: Facts): boolean {
  const { id, available, past, around } = facts
  const isOnChanged = around.changed.has(pod.nodeName ?? '')
  // A DaemonSet often crashes while its node boots. It has failed only if it crashes once more.
  if (pod.ready && isOnChanged && isDaemonSet(id) && !isLate(around)) return true
  if (!isStarting(pod, around)) return false
  if (!isLate(around)) return true
  // At the time limit, only the pods of a working deploy or scaling may still be starting.
  const isOwed = isSuccessor(pod, facts) && available.length < (past.evicted?.ready ?? 0)
  const onChanged = available.filter(({ nodeName }) => around.changed.has(nodeName ?? ''))
  return available.length > 0 && !isOwed && (!isOnChanged || (!past.hasFailed && runsAmong(onChanged, pod)))
}

/** True if the pod replaces one on a dead node, which had its room or still holds its volume. */
function waitsForDeadNode(
  { hasStarted, claims, ageSeconds, nodeName: own }: PodRecord,
  { pods, around }: Facts,
): boolean {
  const isPredecessor = ({ nodeName, deletionAgeSeconds }: PodRecord): boolean =>
    deletionAgeSeconds !== null &&
    Math.abs(deletionAgeSeconds - (ageSeconds ?? 0)) <= REPLACEMENT_SECONDS &&
    ![around.living, around.inProgress, around.changed].some((nodes) => nodes.has(nodeName ?? ''))
  return !hasStarted && (own === null || claims.length > 0) && pods.some(isPredecessor)
}

/** True if the pod may exist only because noderoll has evicted another one. */
function isSuccessor(pod: PodRecord, { id, workload, past, around }: Facts): boolean {
  const { evicted, hasFailed } = past
  if (evicted === undefined || isDaemonSet(id) || !isCreatedSince(pod, evicted.atMs, around.nowMs)) return false
  // After a failure, a restart of the workload replaces the failing successor with a pod of a new template.
  return hasFailed || workload.revision === evicted.revision || templateOf(pod) === evicted.template
}

function isWitness(pod: PodRecord, facts: Facts): boolean {
  const { around } = facts
  const hasLasted = isLooping(pod, around) || failingSeconds(pod) >= around.proofSeconds
  return mayBecomeWitness(pod, facts) && !isStarting(pod, around) && hasLasted
}

export function mayBecomeWitness(pod: PodRecord, facts: Facts): boolean {
  const [node, { unchanged, living, changed }] = [pod.nodeName ?? '', facts.around]
  return unchanged.has(node) && living.has(node) && !changed.has(node) && !pod.terminating && !isSuccessor(pod, facts)
}

/** A failure can follow the name of a pod, stay with its node, or come with a template that runs nowhere. */
export function excusesOf(pod: PodRecord, available: readonly PodRecord[]): string[] {
  return [pod.name, pod.nodeName ?? pod.name, ...(runsAmong(available, pod) ? [] : [templateOf(pod)])].map(keyOf)
}

function wasExcused(pod: PodRecord, { past, available }: Facts): boolean {
  return past.excuses.length > 0 && excusesOf(pod, available).some((key) => past.excuses.includes(key))
}

/** True if one of the available pods has the template of this pod. */
export function runsAmong(available: readonly PodRecord[], pod: PodRecord): boolean {
  const own = templateOf(pod)
  return available.some((other) => templateOf(other) === own)
}
