// Which pods have failed on changed nodes, and which of them an unchanged node could run (docs/adr/0051).

import { pack } from '../capacity/packing.js'
import { freeWithout } from '../drain/comeback.js'
import { podVerdict } from '../drain/filters.js'
import { asReturned } from '../drain/ties.js'
import type { NodeRecord } from '../model/node.js'
import { awaitsUnseal, type PodRecord } from '../model/pods.js'
import type { DrainPolicy } from '../model/spec.js'
import { runsAmong } from '../workloads/blame.js'
import { gapsWith, type Judged } from '../workloads/judgement.js'
import {
  failingSeconds,
  hasLasted,
  hasSurvivedStart,
  isAvailable,
  isLooping,
  isServing,
  isStarting,
  ROUNDING_SECONDS,
} from '../workloads/pod-health.js'
import type { PodLookup } from '../workloads/pod-lookup.js'
import { belongsToNode } from '../workloads/room.js'
import { isOnChanged, isOnUnchanged, type Surroundings } from '../workloads/surroundings.js'
import { byWorkload, isFinished, isReplacedAtOnce, templateOf } from '../workloads/workload.js'

/** A pod that has shown no fault may just be slow. It gets its whole time, unless its workload has stopped the rollout. */
export function failingOnChanged(judged: Judged, drain: DrainPolicy): PodRecord[] {
  const { pods, past, around } = judged
  if (past.before === 'asItIs' || failsAnywhere(judged)) return []
  const blamed = gapsWith(judged, 'blamed').map(({ pod }) => pod)
  const startSeconds = Math.min(around.startSeconds, drain.timeoutSeconds / 2)
  const showsFault = (pod: PodRecord): boolean =>
    isLooping(pod, around) || (pod.hasFailed === true && hasLasted(pod, around))
  const loopsSlowly = (pod: PodRecord): boolean => isLooping(pod, { ...around, startSeconds: around.timeoutSeconds })
  const isOverdue = (pod: PodRecord): boolean => loopsSlowly(pod) || (!pod.ready && failingSeconds(pod) >= startSeconds)
  return pods
    .filter((pod) => isOnChanged(pod, around) && isAlive(pod) && !wouldAdvanceUpdate(pod, judged))
    .filter((pod) =>
      past.hasFailed
        ? showsFault(pod) || isOverdue(pod)
        : (showsFault(pod) || hadWholeTime(pod, around)) && blamed.includes(pod),
    )
}

/** Returns the pods that it has lost on unchanged nodes. They may lack a server that a changed node cuts off. */
export function failingOnUnchanged(judged: Judged): PodRecord[] {
  return gapsWith(judged, 'blamed', 'foreign').flatMap(({ pod }) =>
    pod && isAlive(pod) && isOnUnchanged(pod, judged.around) && hasLasted(pod, judged.around) ? pod : [],
  )
}

/** Returns the pods on changed nodes that may yet fail: of a workload that has stopped the rollout, or is down. */
export function mayStillFail({ pods, past, ready, gaps, had, around }: Judged): PodRecord[] {
  const isDown = ready === 0 && had !== null && gaps.length > 0
  const hasTimeLeft = (pod: PodRecord): boolean => !pod.ready && !pod.hasFailed && !hadWholeTime(pod, around)
  return pods
    .filter((pod) => isOnChanged(pod, around) && isAlive(pod))
    .filter((pod) => (past.hasFailed ? isUndecided(pod, around) : isDown && hasTimeLeft(pod)))
}

/** True while time will still show whether the pod works. */
export function isUndecided(pod: PodRecord, around: Surroundings): boolean {
  if (pod.terminating) return isStarting(pod, around)
  const hasFailed = !isServing(pod) && !isStarting(pod, around) && hasLasted(pod, around)
  return isAlive(pod) && !hasFailed && !isLooping(pod, around) && !hasSurvivedStart(pod, around)
}

/** Returns the pods for which the other nodes have room together. The first pod of each workload comes first. */
export function withRefuge(
  failing: readonly PodRecord[],
  nodes: readonly NodeRecord[],
  pods: PodLookup,
  around: Surroundings,
): PodRecord[] {
  const open = nodes.map((node) => (around.inProgress.has(node.name) ? asReturned(node) : node))
  const { rooms } = freeWithout([...around.changed.keys()], open, pods)
  const ranked = [...byWorkload(failing.filter((pod) => !belongsToNode(pod)))].flatMap(([id, own]) => {
    const working = pods.of(id).filter((pod) => isAvailable(pod, around)).length
    return own.map((pod, at) => ({ pod, rank: working + at }))
  })
  const queue = ranked.sort((a, b) => a.rank - b.rank).map(({ pod }) => pod)
  return [...pack(queue, rooms).keys()].filter((pod) => !sharesVolumeWithStaying(pod, failing, pods))
}

/** The settings of the drain also hold here, such as `drain.skip` and `drain.emptyDir`. */
export function mayEvict(pod: PodRecord, drain: DrainPolicy): boolean {
  return podVerdict(pod, drain, { daemonSets: new Set(), silentSeconds: 0 }).kind === 'evict'
}

/** A volume for one node cannot follow the pod while another pod uses it. */
export function sharesVolumeWithStaying(pod: PodRecord, leaving: readonly PodRecord[], pods: PodLookup): boolean {
  if (pod.claims.length === 0 || pod.volumes?.every(({ servesManyNodes }) => servesManyNodes)) return false
  const stays = (other: PodRecord): boolean => !other.terminating && !leaving.some(({ uid }) => uid === other.uid)
  const shares = ({ namespace, claims }: PodRecord): boolean =>
    namespace === pod.namespace && claims.some((claim) => pod.claims.includes(claim))
  return pods.on(pod.nodeName ?? '').some((other) => stays(other) && shares(other))
}

/** A move would only delete the logs of a version that runs nowhere, not even on unchanged nodes. One pod can be an accident. */
function failsAnywhere(judged: Judged): boolean {
  const { pods, available, around } = judged
  const broken = failingOnUnchanged(judged).filter((pod) => !runsAmong(available, pod))
  const lacking = pods.filter((pod) => isOnChanged(pod, around) && isAlive(pod) && !available.includes(pod))
  return broken.length > 1 && lacking.every((pod) => runsAmong(broken, pod))
}

/** The new pod of a bad deploy would be Ready for a moment. Its Deployment would then delete a pod that works. */
function wouldAdvanceUpdate(pod: PodRecord, { id, pods, available }: Judged): boolean {
  if (pod.crash === undefined || !isReplacedAtOnce(id) || runsAmong(available, pod)) return false
  const wasReadyBeforeCrash = pod.ready || failingSeconds(pod) <= (pod.crash.beganSeconds ?? 0) + ROUNDING_SECONDS
  const hasOtherVersion = pods.some((other) => isAlive(other) && !other.crash && templateOf(other) !== templateOf(pod))
  return wasReadyBeforeCrash && hasOtherVersion
}

function hadWholeTime(pod: PodRecord, { timeoutSeconds }: Surroundings): boolean {
  return !pod.ready && failingSeconds(pod) >= timeoutSeconds
}

/** A sealed pod needs a person on any node. */
function isAlive(pod: PodRecord): boolean {
  return !pod.terminating && !isFinished(pod) && !awaitsUnseal(pod)
}
