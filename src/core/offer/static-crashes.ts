import type { PodRecord } from '../model/pods.ts'
import { mayCrashAgain, type Timing } from '../workloads/pod-health.ts'
import type { Loss } from './losses.ts'
import { ownNameOf } from './offer-of-node.ts'

export interface CrashWatch extends Timing {
  readonly nowMs: number
}

/**
 * Returns those of the static pods `names` that have crashed since `sinceMs`, and have not yet shown that they now run
 * for longer. Control-plane pods also crash while their API server or etcd is away. They show this before the time limit.
 */
export function crashingStaticPods(
  names: readonly string[],
  pods: readonly PodRecord[],
  sinceMs: number,
  watch: CrashWatch,
): Loss[] {
  return pods.flatMap((pod): Loss[] => {
    const { crash, mirror } = pod
    const name = ownNameOf(pod)
    if (!mirror || crash === undefined || !names.includes(name)) return []
    // The shutdown of the node may have ended an older run.
    const isNew = (crash.beganSeconds ?? 0) <= (watch.nowMs - sinceMs) / 1000
    if (!isNew || crash.ranSeconds > watch.startSeconds || !mayCrashAgain(pod, watch)) return []
    const logs = `kubectl -n ${pod.namespace} logs --previous ${pod.name}`
    return [
      { kind: 'static pod', name, why: `the static pod ${name} has crashed, and has not yet stayed up; see: ${logs}` },
    ]
  })
}
