import type { PodRecord } from '../model/pods.ts'
import { blamedAmong, type Evidence, isSuccessor, runsAmong } from './blame.ts'
import { isPlaceholder, isStarting, isUnschedulable, OPERATOR_SECONDS } from './pod-health.ts'
import { isLate, isOnChanged, isOnDeadNode, isOrphan } from './surroundings.ts'
import { isDaemonSet, isOfOperator, partsOf } from './workload.ts'

/**
 * Why a workload lacks one pod. All checks use these words.
 * - `scaled`: the workload never had this pod, and the cluster has no room for it.
 * - `neverRan`: it fails, and no pod of its workload has ever run.
 * - `deadNode`: it was lost with its node.
 * - `optional`: it is a placeholder, or its operator may no longer want it.
 * - `starting`: it is on its way.
 * - `needsNode`: it waits for a node in progress.
 * - `foreign`: it fails, and nothing points to the change.
 * - `blamed`: the change answers for it (blame.ts).
 */
export type Cause = 'scaled' | 'neverRan' | 'deadNode' | 'optional' | 'starting' | 'needsNode' | 'foreign' | 'blamed'

/** A pod that is not available. Null if its controller has not created it. */
export type Lack = PodRecord | null

export interface Gap {
  readonly pod: Lack
  readonly cause: Cause
}

/** `lacks` begins with the longest failure. */
export function gapsOf(lacks: readonly Lack[], facts: Evidence): Gap[] {
  const placed = lacks.flatMap((pod) => (pod && !isUnschedulable(pod) ? pod : []))
  const harmless = new Map(placed.map((pod) => [pod, harmlessCause(pod, facts)]))
  const blamed = blamedAmong(
    placed.filter((pod) => harmless.get(pod) === null),
    facts,
  )
  const gaps = placed.map((pod): Gap => ({ pod, cause: harmless.get(pod) ?? (blamed.has(pod) ? 'blamed' : 'foreign') }))
  let ahead = facts.available.length + gaps.filter(({ cause }) => cause !== 'foreign').length
  for (const pod of lacks.filter((one) => one === null || isUnschedulable(one))) {
    // A StatefulSet creates a pod only after the earlier ones are Ready.
    const earlier = pod === null && partsOf(facts.id).kind === 'StatefulSet' ? gaps[0]?.cause : undefined
    const cause = pod === null ? causeOfUncreated(ahead++, facts) : causeOfPending(pod, ahead++, facts)
    gaps.push({ pod, cause: cause === 'scaled' ? cause : (earlier ?? cause) })
  }
  return gaps
}

/** Returns null for a pod that fails, although its workload has run. */
function harmlessCause(pod: PodRecord, facts: Evidence): Cause | null {
  const isEnding = pod.terminating && !pod.overdueSeconds
  if (facts.around.inProgress.has(pod.nodeName ?? '')) return isEnding ? 'starting' : 'needsNode'
  if (wasLeftBehind(pod, facts)) return isLate(facts.around) ? null : 'starting'
  if (isOnDeadNode(pod, facts.around)) return 'deadNode'
  if (isOnItsWay(pod, facts)) return 'starting'
  return facts.had === null ? 'neverRan' : null
}

/** A machine that noderoll has replaced excuses nothing. Beside lost nodes, only a successor shows that it was one. */
function wasLeftBehind(pod: PodRecord, facts: Evidence): boolean {
  const { past, around } = facts
  if (!isOrphan(pod, around) || past.evicted === undefined) return false
  return around.lostNodes === 0 || isSuccessor(pod, facts)
}

/** `ahead`: how many pods of the workload have a place, or come before this one. */
function causeOfPending(pod: PodRecord, ahead: number, facts: Evidence): Cause {
  const [had, { inProgress, lostNodes }] = [facts.had ?? 0, facts.around]
  if (isPlaceholder(pod)) return 'optional'
  if (ahead >= had) return 'scaled'
  if (inProgress.size > 0 && facts.around.mayAwaitNode(facts.id)) return 'needsNode'
  // Nothing shows which pods a lost node had. It may have had half of a workload, and the room for one evicted pod.
  const owed = owedPods(ahead, facts)
  const keepsHalf = ahead >= had / 2
  if (keepsHalf && lostNodes >= Math.max(1, owed)) return 'deadNode'
  return owed > 0 ? 'blamed' : 'foreign'
}

function causeOfUncreated(ahead: number, facts: Evidence): Cause {
  const { id, workload, had, around } = facts
  if (ahead >= (had ?? 0)) return 'scaled'

  const operatorHadTime = around.waitedSeconds >= OPERATOR_SECONDS || isLate(around)
  if (isOfOperator(id)) return operatorHadTime ? 'optional' : 'starting'
  if (isDaemonSet(id) && around.inProgress.size > 0) return 'needsNode'

  const mayStillCome = workload.whyNoPods === null && !isLate(around)
  if (mayStillCome) return 'starting'
  return owedPods(ahead, facts) > 0 ? 'blamed' : 'foreign'
}

/** Returns how many evicted pods have no successor with a node. */
function owedPods(ahead: number, { id, past }: Evidence): number {
  return isDaemonSet(id) ? 0 : (past.evicted?.ready ?? 0) - ahead
}

function isOnItsWay(pod: PodRecord, facts: Evidence): boolean {
  const { id, available, past, around } = facts
  // A DaemonSet often crashes while its node boots. It has failed only if it crashes once more.
  const hasCrashedInBoot = pod.ready && isOnChanged(pod, around) && isDaemonSet(id)
  if (!isLate(around)) return hasCrashedInBoot || isStarting(pod, around)

  // At the time limit, only the pods of a working deploy or scaling may still be starting.
  const isOwed = isSuccessor(pod, facts) && available.length < (past.evicted?.ready ?? 0)
  if (!isStarting(pod, around) || available.length === 0 || isOwed) return false
  const runsOnChanged = runsAmong(
    available.filter((one) => isOnChanged(one, around)),
    pod,
  )
  return !isOnChanged(pod, around) || (runsOnChanged && !past.hasFailed)
}
