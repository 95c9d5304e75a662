import { type LabelSelector, type PodRecord, podName } from '../pods.js'
import type { DrainPolicy } from '../spec.js'
import { isServing } from '../workloads/workload.js'
import { isDetached, readyBefore, replicaSetOf } from './detached.js'
import { selectsPod } from './filters.js'

export interface DeploymentRecord {
  readonly name: string
  readonly selector: LabelSelector
  readonly replicas: number
  /** Pods that have been Ready for `minReadySeconds`. */
  readonly availableReplicas: number
  /** False for the strategy `Recreate` and for `maxSurge: 0`. */
  readonly allowsExtraPod: boolean
}

export interface ClaimAccess {
  readonly name: string
  readonly accessModes: readonly string[]
}

/** True if the spec asks for a successor before the eviction of this pod. `whyNoSuccessor` can still prevent it. */
export function startsFirst(pod: PodRecord, { startFirst = [] }: Pick<DrainPolicy, 'startFirst'>): boolean {
  return isServing(pod) && replicaSetOf(pod) !== null && startFirst.some((selector) => selectsPod(selector, pod))
}

/** Returns a warning if the pod and its successor must not run at the same time. Otherwise returns null. */
export function whyNoSuccessor(
  pod: PodRecord,
  deployment: DeploymentRecord | null,
  claims: readonly ClaimAccess[],
): string | null {
  const because = (why: string): string =>
    `drain.startFirst does not apply to pod ${podName(pod)}, because ${why}. noderoll evicts it before its successor starts`
  if (deployment === null) return because('it does not belong to a Deployment')
  if (!deployment.allowsExtraPod) return because('its Deployment has the strategy Recreate or maxSurge 0')
  // The claim of a generic ephemeral volume is named after its pod. The successor gets its own claim.
  const shared = claims.filter(({ name }) => !name.startsWith(`${pod.name}-`))
  const exclusive = shared.find((claim) => !servesManyNodes(claim))
  return exclusive === undefined ? null : because(`only one node can use its claim ${exclusive.name}`)
}

/** If a claim also has a mode for one writer, a second node cannot mount it for writing. */
function servesManyNodes({ accessModes }: ClaimAccess): boolean {
  return accessModes.includes('ReadWriteMany') || accessModes.join() === 'ReadOnlyMany'
}

/** Returns why a detached pod must keep running, or null if noderoll may evict it. `pods` are those of its Deployment. */
export function whyStillNeeded(
  pod: PodRecord,
  deployment: DeploymentRecord,
  pods: readonly PodRecord[],
): string | null {
  const wanted = Math.min(deployment.replicas, readyBefore(pod))
  const others = pods.filter(
    (one) => one.uid !== pod.uid && isPodOf(deployment, one) && !isDetached(one) && !one.terminating,
  )
  // The status alone is not enough: it counts the detached pod until the controllers have seen the change.
  const ready = others.filter(isServing).length
  if (Math.min(ready, deployment.availableReplicas) >= wanted) return null
  const waits = 'is waiting for a successor (drain.startFirst)'
  if (ready >= wanted) return `${waits}: the new pod is Ready, but not available yet (minReadySeconds)`
  const starting = others.find((one) => !one.ready && one.phase !== 'Failed' && one.phase !== 'Succeeded')
  if (starting === undefined) return `${waits}: ReplicaSet ${replicaSetOf(pod)} has not created it; check its events`
  return `${waits}: pod ${podName(starting)} is not Ready (${starting.whyNotReady ?? starting.phase})`
}

/** The selector of a Deployment can also match the pods of another one, such as a canary. */
export function isPodOf({ name }: DeploymentRecord, pod: PodRecord): boolean {
  return replicaSetOf(pod)?.replace(/-[^-]+$/, '') === name
}
