import { DETACHED_PODS, hasMoveMarks, isDetached, reattachChange, replicaSetOf } from '../../core/drain/detached.ts'
import { NO_LOSS, permit } from '../../core/drain/permit.ts'
import { MOVED } from '../../core/drain/what-ends.ts'
import { type PodRecord, podName } from '../../core/model/pods.ts'
import { portErrorKind } from '../../ports/errors.ts'
import { defineStep, type LeaseStep, type Step } from '../run/define-step.ts'
import { removeStoppedPods } from './stopped-pods.ts'

/** Undoes `drain.startFirst` on a node whose drain did not end, and removes the pods that it has stopped. */
export const reattachPods = defineStep<'reattachPods', 'needsLease'>(
  { does: 'restore the pods of', refusedAs: 'ReleaseIncomplete' },
  async ({ node }, step) => {
    const pods = (await detachedPods(step)).filter(({ nodeName }) => nodeName === node.node)
    return {
      warnings: [...(await reattach(step, pods)), ...(await removeStoppedPods(step, node.node ? [node.node] : []))],
    }
  },
)

export async function detachedPods({ connections, attempt }: Step): Promise<PodRecord[]> {
  const pods = await connections.cluster.selectedPods(DETACHED_PODS, attempt.signal)
  return pods.filter((pod) => hasMoveMarks(pod) && !pod.terminating)
}

/** Returns all detached pods of the cluster to their ReplicaSets. A refusal must not keep the Lease, so it only warns. */
export async function reattachAll(step: LeaseStep): Promise<string[]> {
  try {
    return await reattach(step, await detachedPods(step))
  } catch (error) {
    return [`noderoll could not look for pods with the label noderoll.io/detached: ${refusalOf(error)}`]
  }
}

/** Returns a warning for each pod that keeps its marks. */
async function reattach(step: LeaseStep, pods: readonly PodRecord[]): Promise<string[]> {
  const warnings: string[] = []
  for (const pod of pods) {
    const why = await reattachOne(step, pod).catch(refusalOf)
    if (why !== null)
      warnings.push(
        isDetached(pod)
          ? `pod ${podName(pod)} still runs outside its Deployment: ${why}. Delete this pod when its successor is Ready`
          : `pod ${podName(pod)} is back in its Deployment, but keeps the label noderoll.io/detached: ${why}`,
      )
  }
  return warnings
}

async function reattachOne(step: LeaseStep, pod: PodRecord): Promise<string | null> {
  const {
    connections: { cluster },
    attempt,
  } = step
  const hasOwner = await cluster.replicaSetExists(pod.namespace, replicaSetOf(pod) ?? '', attempt.signal)
  await step.mustHoldLease()
  attempt.mayStillAct()
  if (hasOwner) {
    await cluster.patchPod(pod, reattachChange(pod), attempt.signal)
    return null
  }
  // Kubernetes would have deleted the pod together with its ReplicaSet.
  const orphan = permit(pod, MOVED, { ...NO_LOSS, isUnavoidable: true })
  const answer = orphan ? await cluster.evict(orphan, null, attempt.signal) : { why: 'it has another owner' }
  return 'why' in answer
    ? `its ReplicaSet no longer exists, and the API server refused the eviction (${answer.why})`
    : null
}

function refusalOf(error: unknown): string {
  if (portErrorKind(error) !== 'refused') throw error
  return (error as Error).message
}
