// A move removes the evidence. So a retry first sees each workload run where it has failed.

import { whyNoComeback } from '../drain/no-comeback.js'
import { mayStopFirst } from '../drain/way-to-move.js'
import { type Finding, impact } from '../findings/finding.js'
import type { Remedy } from '../findings/remedy.js'
import { withSummary } from '../findings/summaries.js'
import type { Change } from '../model/change.js'
import { acceptedWorkloads, union } from '../model/change.js'
import type { NodeRecord } from '../model/node.js'
import type { PodRecord } from '../model/pods.js'
import type { DrainPolicy } from '../model/spec.js'
import type { WorkloadId } from '../model/workload-state.js'
import { labelsOf, selectsNode } from '../offer/placement.js'
import { sayNames } from '../text/lists.js'
import type { ChangedNode } from '../workloads/changed-nodes.js'
import type { Judged } from '../workloads/judgement.js'
import { isAtLeast, LONGER_RUN, warmUpOf, watchSecondsAfter } from '../workloads/pod-health.js'
import type { PodLookup } from '../workloads/pod-lookup.js'
import { primariesIn } from '../workloads/primaries.js'
import type { Surroundings } from '../workloads/surroundings.js'
import { byWorkload, isDaemonSet, isFinished, withoutKind } from '../workloads/workload.js'
import { mayEvict } from './failing-pods.js'
import { notedIn } from './noted-pods.js'

export interface PodTrial {
  readonly id: WorkloadId
  /** A pod on any one of them will do. */
  readonly nodes: readonly NodeRecord[]
  /** How long its pods ran before they failed. */
  readonly ranSeconds: number
}

/** If those nodes are gone, down or cordoned, the other changed nodes of the pool stand in. */
export function owedTrials(change: Change, changed: readonly ChangedNode[]): PodTrial[] {
  const open = changed.flatMap(({ member: { pool, node } }) =>
    pool === change.pool && node?.ready === 'ready' && !node.unschedulable ? node : [],
  )
  return triedWorkloads(change).map((id) => {
    const noted = notedIn([change]).filter(({ workload }) => workload === id)
    const own = open.filter(({ name }) => noted.some(({ node }) => node === name))
    return { id, nodes: own.length > 0 ? own : open, ranSeconds: Math.max(...noted.map((one) => one.ranSeconds)) }
  })
}

export function triedWorkloads(change: Change): WorkloadId[] {
  return union(notedIn([change]).flatMap(({ workload }) => (isDaemonSet(workload) ? [] : workload)))
}

/** False if the workload needs no pod, or its owner now keeps it away from these nodes. */
export function isTrialOwed({ nodes }: PodTrial, { expected, workload: { placement } }: Judged): boolean {
  return expected > 0 && nodes.some((node) => placement === undefined || selectsNode(placement, labelsOf(node)))
}

/** Leaves out old damage, which fails on any node. */
export function podsOnTrial({ nodes }: PodTrial, { pods, oldGaps, past }: Judged): PodRecord[] {
  const isOld = (pod: PodRecord): boolean => past.before !== undefined && oldGaps.some((gap) => gap.pod === pod)
  const isThere = ({ nodeName }: PodRecord): boolean => nodes.some(({ name }) => name === nodeName)
  return pods.filter((pod) => isThere(pod) && !pod.terminating && !isFinished(pod) && !isOld(pod))
}

export function trialSeconds({ ranSeconds }: PodTrial, { timeoutSeconds, proofSeconds }: Surroundings): number {
  return Math.ceil(watchSecondsAfter({ ranSeconds: Math.min(ranSeconds, timeoutSeconds) }, proofSeconds))
}

export function hasPassedTrial(trial: PodTrial, judged: Judged): boolean {
  const standard = { ...judged.around, provenSeconds: trialSeconds(trial, judged.around) }
  return podsOnTrial(trial, judged).some((pod) => isAtLeast('proven', pod, standard))
}

/** Returns the pods of which one may go, the youngest first. None while the workload cannot spare one. */
export function podsToTry(judged: Judged, all: PodLookup, drain: DrainPolicy): PodRecord[] {
  const { verdict, available, workload, around } = judged
  const isWarm = (pod: PodRecord): boolean =>
    isAtLeast('steady', pod, { ...around, warmUpSeconds: warmUpOf(pod, workload, around) })
  if (verdict !== 'whole' || !available.every(isWarm)) return []
  const primaries = new Set(primariesIn(all).map(({ uid }) => uid))
  return available
    .filter((pod) => mayEvict(pod, drain) && !primaries.has(pod.uid) && whyNoComeback(pod, judged) === null)
    .sort((a, b) => (a.ageSeconds ?? 0) - (b.ageSeconds ?? 0))
}

/** A writer must end before its successor starts. */
export function sayMoveByHand(pods: readonly PodRecord[]): string {
  const running = byWorkload(pods.filter((pod) => !pod.terminating && !isFinished(pod)))
  const hasOnlyWriter = [...running.values()].some((own) => own.length === 1 && own.some(mayStopFirst))
  const move = hasOnlyWriter
    ? 'scale the workload to 0, scale it up again when its pod is gone'
    : 'delete one such pod that is no primary'
  return `cordon the other nodes, ${move}, and uncordon them when it has moved`
}

export function startThereByHand({ id, nodes }: PodTrial, { pods }: Judged): Remedy {
  return { kind: 'repair', text: `start a pod of ${id} on ${sayTrialNodes({ nodes })} (${sayMoveByHand(pods)})` }
}

export function makeRoomForTrial({ id, nodes }: PodTrial): Remedy {
  const other = 'or cordon that node, if another changed node has room'
  return { kind: 'repair', text: `make room for a pod of ${id} on ${sayTrialNodes({ nodes })} (${other})` }
}

/** A pod that has needed longer than `workloads.timeout` on its present node may do so again, up to twice that time. */
export function startLimitSeconds(
  { ageSeconds, readySeconds = 0 }: PodRecord,
  { timeoutSeconds }: Surroundings,
): number {
  const neededSeconds = (ageSeconds ?? 0) - readySeconds
  const isSlow = neededSeconds > timeoutSeconds / LONGER_RUN && neededSeconds < 2 * timeoutSeconds
  return isSlow ? Math.min(LONGER_RUN * neededSeconds, 2 * timeoutSeconds) : timeoutSeconds
}

export function sayTrialNodes({ nodes }: Pick<PodTrial, 'nodes'>): string {
  return sayNames(nodes.map(({ name }) => name))
}

/** What an earlier failure of these changes means for the workloads in this rollout. */
export function earlierFailuresInPlan(changes: readonly Change[]): Finding[] {
  const tried = changes.flatMap(triedWorkloads).map((id) => {
    const nodes = sayNames(union(notedIn(changes).flatMap(({ workload, node }) => (workload === id ? node : []))))
    const reason = `${id} has failed on ${nodes}, so noderoll will try one of its pods there before any further machine. That pod may be down while it moves; without a repair, it fails again`
    const summary = 'tried first on the node where they have failed; without a repair, one pod fails again'
    return withSummary(impact('workloadTried', id, reason), summary, [`${withoutKind(id)} (${nodes})`])
  })
  const accepted = acceptedWorkloads(changes).map((id) => {
    const reason = `${id} may go down and stay down: it has failed on changed nodes, and that failure is accepted`
    const summary = 'perhaps down for good, because their failure is accepted'
    return withSummary(impact('outageAccepted', id, reason), summary, [withoutKind(id)])
  })
  return [...accepted, ...tried]
}
