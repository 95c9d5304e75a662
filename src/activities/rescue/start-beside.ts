import { detachChange } from '../../core/drain/detached.js'
import { isMovable, startsFirst } from '../../core/drain/start-first.js'
import type { PodRecord } from '../../core/model/pods.js'
import type { DrainPolicy } from '../../core/model/spec.js'
import { PortError } from '../../ports/errors.js'
import { deploymentOf, whyEvictedFirst } from '../drain/successors.js'
import type { LeaseStep } from '../run/define-step.js'

/**
 * With `drain.startFirst`, detaches a pod, so that it keeps serving during the trial of its successor. Returns false if
 * it must be evicted instead. The caller must reattach it.
 */
export async function startBeside(step: LeaseStep, pod: PodRecord, policy: DrainPolicy): Promise<boolean> {
  const isAuto = policy.startFirst === 'auto'
  if (!(isAuto ? isMovable(pod) : startsFirst(pod, policy))) return false
  try {
    const deployment = await deploymentOf(step, pod)
    // The successor of such a pod may wait for a lock of the old one.
    if (deployment === null || deployment.mayEndFirst || deployment.replicas > 1) return false
    if ((await whyEvictedFirst(step, pod, deployment, isAuto ? 'auto' : 'selector')) !== null) return false
    await step.mustHoldLease()
    step.attempt.mayStillAct()
    await step.connections.cluster.patchPod(pod, detachChange(pod, 1), step.attempt.signal)
    return true
  } catch (error) {
    if (!(error instanceof PortError) || error.kind !== 'refused') throw error
    return false
  }
}
