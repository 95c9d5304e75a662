import { type Remedy, risky } from '../findings/remedy.ts'
import type { NodeRecord } from '../model/node.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import { sayNames } from '../text/lists.ts'
import { belongsToNode } from '../workloads/room.ts'
import { isFinished, partsOf, workloadOf } from '../workloads/workload.ts'

/** Only the kubelet confirms the end of a pod, and a StatefulSet waits for that. Returns null if no pod is affected. */
export function heldByDeadNode({ name, ready }: NodeRecord, pods: readonly PodRecord[]): string | null {
  const isHeld = (pod: PodRecord): boolean =>
    partsOf(workloadOf(pod) ?? '').kind === 'StatefulSet' && !belongsToNode(pod) && !isFinished(pod)
  const held = ready === 'unknown' ? pods.filter(isHeld).map(podName) : []
  if (held.length === 0) return null
  return `${name} does not respond, so pod ${sayNames(held)} cannot end, and its StatefulSet starts no new one`
}

export function outOfService(node: string): Remedy {
  return {
    ...risky('accept', {
      text: 'switch its machine off, and tell Kubernetes with a taint, which you remove when the node is back',
      risk: 'a machine that runs can corrupt its volumes',
    }),
    kind: 'repair',
    command: ['kubectl', 'taint', 'node', node, 'node.kubernetes.io/out-of-service=nodeshutdown:NoExecute'],
  }
}
