import type { PodRecord } from '../pods.js'
import { sayReasons } from '../progress.js'
import type { Disturbed } from './ledger.js'
import {
  isDaemonSet,
  isFinished,
  isServing,
  lostPods,
  missingPods,
  sayReplicas,
  sayUnready,
  type Workload,
  workloadOf,
} from './workload.js'

export interface Circumstances {
  readonly nowMs: number
  /** The nodes that this rollout has changed or added, each with a time before its change. */
  readonly changed: ReadonlyMap<string, number>
  readonly inProgress: ReadonlySet<string>
  /** The Ready nodes that no change has reached. Only set for damage that an earlier rollout has left. */
  readonly unchanged?: ReadonlySet<string> | undefined
}

export type Verdict =
  | { readonly kind: 'recovered' }
  /** The pods may need a node that is still in progress. */
  | { readonly kind: 'needsNode' }
  /** The workload has lost pods, but not because of the rollout. */
  | { readonly kind: 'foreign'; readonly why: string }
  | { readonly kind: 'harmed'; readonly why: string; readonly pods: readonly PodRecord[] }

const NAMED_PODS = 3
/** The API server reports its time and the creation of a pod in whole seconds. */
const ROUNDING_MS = 1_000

/** Decides whether a disturbed workload has recovered, and if not, whether the rollout is the cause. */
export function judgeWorkload(
  before: Disturbed,
  now: Workload,
  unready: readonly PodRecord[],
  { nowMs, changed, inProgress, unchanged }: Circumstances,
): Verdict {
  if (lostPods(before, now) === 0) return { kind: 'recovered' }
  // A pod without a node and without a reason is new: the scheduler has not looked at it yet.
  const needsNode = ({ nodeName, whyNotReady }: PodRecord) =>
    nodeName === null ? whyNotReady !== null && inProgress.size > 0 : inProgress.has(nodeName)
  const placed = unready.filter((pod) => !needsNode(pod))
  const waiting = unready.length - placed.length
  // Count no further than the existing pods: a StatefulSet creates its next pod only after the earlier ones are Ready.
  const explainsLoss = waiting > 0 && waiting >= Math.min(lostPods(before, now), unready.length)
  if (explainsLoss) return { kind: 'needsNode' }
  const isUpdated = now.revision !== before.revision
  const pods = placed.filter((pod) => {
    // A new template explains a crash or a missing image, but not a pod that gets no sandbox.
    if (isUpdated) return isStuckOn(changed, pod) && pod.whyNotReady === 'ContainerCreating'
    return changed.has(pod.nodeName ?? '') || (!isDaemonSet(before.id) && isCreatedSince(pod, before.atMs, nowMs))
  })
  const say = (named: readonly PodRecord[]) => {
    const reasons = sayReasons(named.map(sayUnready), NAMED_PODS) || now.whyNoPods
    return `${sayReplicas(before.id, now)}: ${reasons ?? 'its controller has not created the missing pods'}`
  }
  const undisturbed = placed.filter(
    (pod) => unchanged?.has(pod.nodeName ?? '') && pod.hasStarted && !pods.includes(pod),
  )
  if (!isUpdated && undisturbed.length > missingPods(before))
    return { kind: 'foreign', why: `${say(undisturbed)}. It also fails on nodes without the change` }
  if (pods.length > 0 || (unready.length === 0 && !isUpdated)) return { kind: 'harmed', why: say(pods), pods }
  const cause = isUpdated ? 'Another client updated it during the rollout' : 'The rollout did not disturb these pods'
  return { kind: 'foreign', why: `${say(placed)}. ${cause}` }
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

function isCreatedSince({ ageSeconds }: PodRecord, sinceMs: number, nowMs: number): boolean {
  return (ageSeconds ?? 0) * 1000 <= nowMs - sinceMs + ROUNDING_MS
}
