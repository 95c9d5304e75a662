// noderoll does not know why a pod fails. So the move of one pod is an experiment, and its result decides.

import type { NotedPod } from '../model/applications.js'
import type { ChangeFailure } from '../model/change.js'
import type { PodRecord } from '../model/pods.js'
import type { Judged } from '../workloads/judgement.js'
import { hasSurvivedStart, isAtLeast, isCreatedSince, keepsFailing, mayBeSlow } from '../workloads/pod-health.js'
import { isOnChanged } from '../workloads/surroundings.js'
import { podsAtOnce } from '../workloads/workload.js'
import { isAlive } from './failing-pods.js'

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

export function cureOf({ id, pods, expected, guards, around }: Judged, { notes, failure, evicted }: Moves): Cure {
  const [own, alive] = [notes.filter(({ workload }) => workload === id), pods.filter(isAlive)]
  const sent = own.flatMap(({ uid, movedAfter }) => (failure && movedAfter === failure.id ? uid : []))
  const gone = sent.filter((uid) => evicted?.has(uid) || !alive.some((pod) => pod.uid === uid)).length
  const isSuccessor = (pod: PodRecord): boolean =>
    gone > 0 && !sent.includes(pod.uid) && isCreatedSince(pod, Date.parse(failure?.at ?? ''), around.nowMs)
  const successors = alive.filter(isSuccessor)
  const working = successors.filter((pod) => hasSurvivedStart(pod, around))

  const failed = successors.find((pod) => pod.nodeName !== null && keepsFailing(pod, around) && !mayBeSlow(pod, around))
  const now =
    failed && working.length === 0 ? (isOnChanged(failed, around) ? 'returned' : 'failedElsewhere') : undefined
  const uncured = own.find((note) => note.uncured)?.uncured ?? now
  const isCured = working.some((pod) => isAtLeast('proven', pod, around))
  const onTheWay = gone - working.length
  const mayGo = isCured ? podsAtOnce(expected, guards.workloads.maxUnavailable) - Math.max(0, onTheWay) : 1 - gone
  return { successors, uncured, mayGo: uncured ? 0 : mayGo }
}
