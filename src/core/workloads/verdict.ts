import type { PodRecord } from '../pods.js'
import { sayReasons } from '../progress.js'
import { blameOf, type Circumstances, isCreatedSince, isStarting, placesOf, templateOf, wasBroken } from './blame.js'
import type { Disturbed, WorkloadState } from './ledger.js'
import {
  isDaemonSet,
  isFinished,
  isServing,
  lostPods,
  sayReplicas,
  sayUnready,
  type Workload,
  workloadOf,
} from './workload.js'

/** A workload whose pods noderoll has listed. */
export interface Listed extends Workload {
  readonly readyPods?: readonly ReadyPod[]
}

export interface ReadyPod {
  readonly node: string
  readonly template: string
}

export type Verdict =
  | { readonly kind: 'recovered' }
  /** The pods may need a node that is still in progress. */
  | { readonly kind: 'needsNode' }
  /** The workload has lost pods, but not because of the change. `isKnown`: an earlier check has found this. */
  | { readonly kind: 'foreign'; readonly why: string; readonly state: WorkloadState; readonly isKnown?: true }
  /** Another client is replacing pods, and none of them has failed yet. */
  | { readonly kind: 'deploying'; readonly why: string; readonly state: WorkloadState }
  | { readonly kind: 'harmed'; readonly why: string; readonly pods: readonly PodRecord[] }

const NAMED_PODS = 3

/** Decides whether a disturbed workload has recovered, and if not, whether the change is the cause. */
export function judgeWorkload(
  baseline: Disturbed,
  now: Listed,
  unready: readonly PodRecord[],
  around: Circumstances,
): Verdict {
  if (lostPods(baseline, now) === 0) return { kind: 'recovered' }
  const { nowMs, changed, inProgress } = around
  // A pod without a node and without a reason is new: the scheduler has not looked at it yet.
  const needsNode = ({ nodeName, whyNotReady }: PodRecord): boolean =>
    nodeName === null ? whyNotReady !== null && inProgress.size > 0 : inProgress.has(nodeName)
  const placed = unready.filter((pod) => !needsNode(pod))
  const waiting = unready.length - placed.length
  const before = stateToCompare(baseline, now, placed, around)
  // Count no further than the existing pods: a StatefulSet creates its next pod only after the earlier ones are Ready.
  if (waiting > 0 && waiting >= Math.min(lostPods(before, now), unready.length)) return { kind: 'needsNode' }

  const say = (named: readonly PodRecord[], remark?: string): string => {
    const reasons = sayReasons(named.map(sayUnready), NAMED_PODS) || now.whyNoPods
    return `${sayReplicas(baseline.id, now)}: ${reasons ?? 'its controller has not created the missing pods'}${remark ? `. ${remark}` : ''}`
  }
  const counts = { ready: now.ready + waiting, wanted: now.wanted }
  if (lostPods(before, now) === 0) {
    const why = say(placed, 'It has failed without the change, too')
    return { kind: 'foreign', why, state: { ...before, ...counts }, isKnown: true }
  }

  // A restart with the strategy Recreate removes the failing successor, and so the evidence.
  const isStillDown = now.ready === 0 && around.unrecovered?.has(baseline.id)
  const { blamed, witnesses, all } = blameOf(before, now, placed, isStillDown ? { ...around, hasFailed: true } : around)
  const isUpdated = now.revision !== before.revision
  const brokenAt = placesOf(placed.filter((pod) => wasBroken(before, pod) || !changed.has(pod.nodeName ?? '')))
  const cameLater = !around.hasFailed && before.atMs < (around.evictionsSinceMs ?? 0)
  const state = { ...counts, revision: now.revision, atMs: nowMs, brokenAt, ...(cameLater && { cameLater }) }
  const isOnItsWay = (pod: PodRecord): boolean => pod.terminating || isStarting(pod, before, around)
  const isOfGoodDeploy = (pod: PodRecord): boolean =>
    isUpdated && !around.hasFailed && isOnItsWay(pod) && runsOn(changed, pod, now)
  if (all.length === 0 || !blamed.every(isOfGoodDeploy))
    return { kind: 'harmed', why: say(blamed, isUpdated ? NEW_TEMPLATE : undefined), pods: blamed }
  if (blamed.length > 0 || (witnesses.length === 0 && all.some(isOnItsWay)))
    return { kind: 'deploying', why: say(all, 'Another client is replacing its pods'), state }
  // The controller of a DaemonSet updates each pod that is not Ready, whatever its maxUnavailable is.
  const spreads = isUpdated && now.isUpdating && now.ready > 0 && witnesses.some((pod) => !runsOn(null, pod, now))
  if (spreads) return { kind: 'harmed', why: say(witnesses, STUCK_UPDATE), pods: [] }
  const failsOnBoth = witnesses.length > 0 && all.length > witnesses.length
  const why = failsOnBoth
    ? say(witnesses, 'It also fails on nodes without the change')
    : say(all, 'The change has not reached these pods')
  return { kind: 'foreign', why, state }
}

export const NEW_TEMPLATE = 'Its pod template has changed meanwhile; if the new version is the cause, roll it back'
const STUCK_UPDATE = 'Its update is stuck, and each node that restarts would get the failing version; roll it back'

/** An excuse ends when its cause has gone: no witness is left, and the template of a failing pod runs elsewhere. */
export function stateToCompare(
  baseline: Disturbed,
  now: Listed,
  unready: readonly PodRecord[],
  { changed }: Circumstances,
): WorkloadState {
  const { excused } = baseline
  if (excused === undefined) return baseline
  const fresh = unready.filter((pod) => !wasBroken(baseline, pod))
  const lasts = fresh.some((pod) => wasBroken(excused, pod) || !changed.has(pod.nodeName ?? ''))
  return lasts || !fresh.some((pod) => runsOn(null, pod, now)) ? excused : baseline
}

/** True if a pod of the same template is Ready on one of these nodes. Null stands for all nodes. */
export function runsOn(
  nodes: Pick<ReadonlySet<string>, 'has'> | null,
  pod: PodRecord,
  { readyPods = [] }: Listed,
): boolean {
  const own = templateOf(pod)
  return readyPods.some(({ node, template }) => template === own && (nodes?.has(node) ?? true))
}

/** True if the pod is on a changed node, and none of its containers has run. */
export function isStuckOn(changed: Circumstances['changed'], pod: PodRecord): boolean {
  return changed.has(pod.nodeName ?? '') && !pod.hasStarted && !pod.terminating
}

/** True if this pod shows that a changed node can start pods. */
export function provesNode(pod: PodRecord, { nowMs, changed }: Circumstances): boolean {
  const sinceMs = changed.get(pod.nodeName ?? '')
  return sinceMs !== undefined && isOrdinary(pod) && isServing(pod) && isCreatedSince(pod, sinceMs, nowMs)
}

/** False for a pod that belongs to its node, and for one on the host's network, which needs no network plugin. */
function isOrdinary(pod: PodRecord): boolean {
  return !pod.hostNetwork && !pod.mirror && !isDaemonSet(workloadOf(pod) ?? '')
}

/** Returns why a failed node with these pods must stay cordoned. */
export function whyStillStuck(pods: readonly PodRecord[]): string[] {
  const present = pods.filter((pod) => isOrdinary(pod) && !pod.terminating && !isFinished(pod))
  const [stuck] = present
  if (stuck === undefined || present.some(({ hasStarted }) => hasStarted)) return []
  return [`the node still starts no pod: ${sayUnready(stuck)}; fix the node, undo its change, or delete its stuck pods`]
}
