// What a change has broken must not block its undo. Such pods stay on their node, and end with their machine.

import { hasVolume, type PodRecord, podName } from '../model/pods.js'
import { sayNames } from '../text/lists.js'
import { isServing, keepsFailing, type Timing } from '../workloads/pod-health.js'
import { isReplacedAtOnce, workloadOf } from '../workloads/workload.js'
import type { PodStanding } from './standing.js'
import { mayStopFirst } from './way-to-move.js'

export const WEBHOOK_IS_DOWN = /failed calling webhook/

interface UndoFacts extends Timing {
  readonly erasesDisk: boolean
  /** The UIDs of the pods that the API server has refused for a while. A webhook that only moves is back by then. */
  readonly stalling: ReadonlySet<string>
}

export function staysInUndo({ pod, standing }: PodStanding, facts: UndoFacts): boolean {
  if (standing.kind === 'later')
    return mayStopFirst(pod) && WEBHOOK_IS_DOWN.test(standing.why) && facts.stalling.has(pod.uid)
  const wouldLoseCopy = facts.erasesDisk && mayKeepCopy(pod)
  return standing.kind === 'held' && !isServing(pod) && keepsFailing(pod, facts) && !wouldLoseCopy
}

/** True for the member of a store that has its data in an emptyDir. */
export function mayKeepCopy(pod: PodRecord): boolean {
  return pod.hasStarted && pod.emptyDir && !hasVolume(pod) && !isReplacedAtOnce(workloadOf(pod) ?? '')
}

export function sayStaying(pods: readonly PodRecord[], node: string): string {
  return `the undo left pod ${sayNames(pods.map(podName))} on ${node} until its machine stopped, because broken pods blocked the eviction`
}
