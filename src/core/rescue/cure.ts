// noderoll does not know why a pod fails. So the move of one pod is an experiment, and its result decides.

import type { NotedPod } from '../model/applications.ts'
import type { ChangeFailure } from '../model/change.ts'
import type { PodRecord } from '../model/pods.ts'
import type { Judged } from '../workloads/judgement.ts'
import {
  hasSurvivedStart,
  isAtLeast,
  isCreatedSince,
  keepsFailing,
  mayBeSlow,
  showsFault,
} from '../workloads/pod-health.ts'
import { isOnChanged } from '../workloads/surroundings.ts'
import { podsAtOnce } from '../workloads/workload.ts'
import { failingOnUnchanged, isAlive } from './failing-pods.ts'

/** What has moved in this change. */
export interface Moves {
  readonly notes: readonly NotedPod[]
  /** Missing until this rollout has failed. */
  readonly failure?: Pick<ChangeFailure, 'id' | 'at'> | undefined
  /** The UIDs of evicted pods, which the watch may still show. */
  readonly evicted?: ReadonlySet<string>
}

interface Cure {
  /** The pods that the workload has got since its first pod has left. */
  readonly successors: readonly PodRecord[]
  readonly uncured: NotedPod['uncured']
  /** How many more of its pods may go now. */
  readonly mayGo: number
}

export function cureOf(judged: Judged, { notes, failure, evicted }: Moves): Cure {
  const { id, pods, expected, guards, around } = judged
  const [own, alive] = [notes.filter(({ workload }) => workload === id), pods.filter(isAlive)]
  const sent = own.filter(({ movedAfter }) => failure !== undefined && movedAfter === failure.id)
  const gone = sent.filter(({ uid }) => evicted?.has(uid) || !alive.some((pod) => pod.uid === uid)).length
  if (gone === 0) {
    const uncured = own.find((note) => note.uncured && !hasFailedAnew(note, judged))?.uncured
    return { successors: [], uncured, mayGo: uncured ? 0 : 1 }
  }
  const isSuccessor = (pod: PodRecord): boolean =>
    sent.every(({ uid }) => uid !== pod.uid) && isCreatedSince(pod, Date.parse(failure?.at ?? ''), around.nowMs)
  const successors = alive.filter(isSuccessor)
  const working = successors.filter((pod) => hasSurvivedStart(pod, around))
  if (working.some((pod) => isAtLeast('proven', pod, around))) {
    const onTheWay = Math.max(0, gone - working.length)
    return { successors, uncured: undefined, mayGo: podsAtOnce(expected, guards.workloads.maxUnavailable) - onTheWay }
  }
  // A pod that no longer crashes may be slow, or wait for its quorum.
  const hadCrashed = sent.some(({ exitCode }) => exitCode !== undefined)
  const failsToo = (pod: PodRecord): boolean =>
    pod.nodeName !== null &&
    keepsFailing(pod, around) &&
    (hadCrashed ? showsFault(pod, around) : !mayBeSlow(pod, around))
  const failed = working.length === 0 ? successors.find(failsToo) : undefined
  return { successors, uncured: failed && (isOnChanged(failed, around) ? 'returned' : 'failedElsewhere'), mayGo: 0 }
}

/** True if the workload has recovered after all, and a later drain has broken it again. */
function hasFailedAnew({ uncured, atMs = 0 }: NotedPod, judged: Judged): boolean {
  const { pods, around } = judged
  const isNewFault = (pod: PodRecord): boolean =>
    isOnChanged(pod, around) && isCreatedSince(pod, atMs, around.nowMs) && showsFault(pod, around)
  return uncured === 'failedElsewhere' && pods.some(isNewFault) && failingOnUnchanged(judged).length === 0
}
