import { type LabelSelector, type PodRecord, podName } from '../model/pods.ts'
import type { DrainPolicy } from '../model/spec.ts'
import { isAvailable, isServing, type Timing } from '../workloads/pod-health.ts'
import { isFinished, sayUnready } from '../workloads/workload.ts'
import { isDetached, readyBefore, replicaSetOf } from './detached.ts'
import { selectsPod } from './filters.ts'
import { forSingleReplica, isPromising, type Proof, sayUnprovenPod, unprovenAmong } from './proof.ts'
import { servesManyNodes } from './volumes.ts'

export const NO_ROLE = 'noderoll lacks the ClusterRole noderoll-start-first in its namespace (docs/applications.md)'
export const GRANT_ROLE = 'Grant the role noderoll-start-first (deploy/start-first.yaml)'

export interface DeploymentRecord {
  readonly name: string
  readonly selector: LabelSelector
  readonly replicas: number
  /** Pods that have been Ready for `minReadySeconds`. */
  readonly availableReplicas: number
  /** How many pods its own update may add. 0 for the strategy `Recreate`. */
  readonly maxSurge: number
  /** Set if its own updates may end all pods before a new one is Ready. The new pod may need that, as for a lock. */
  readonly mayEndFirst?: true
  /** Set if the pod template has a `nodeName`. */
  readonly isPinned?: true
  /** Why the API server refuses its new pods, if the end of an old pod would not help. */
  readonly refusal?: string
}

export interface ClaimAccess {
  readonly name: string
  readonly accessModes: readonly string[]
}

/** True if a selector asks for a successor before the eviction of this pod. `whyNoSuccessor` can still prevent it. */
export function startsFirst(pod: PodRecord, { startFirst = [] }: Pick<DrainPolicy, 'startFirst'>): boolean {
  return startFirst !== 'auto' && isMovable(pod) && startFirst.some((selector) => selectsPod(selector, pod))
}

export function isMovable(pod: PodRecord): boolean {
  return isServing(pod) && replicaSetOf(pod) !== null
}

export function sayEvictedFirst(pod: PodRecord, why: string): string {
  return `the successor of pod ${podName(pod)} cannot start first, because ${why}. The old pod ends before the new one is Ready`
}

/** Returns why the pod and its successor must not run at the same time, or null if they may. */
export function whyNoSuccessor(
  pod: PodRecord,
  deployment: DeploymentRecord | null,
  claims: readonly ClaimAccess[],
): string | null {
  if (deployment === null) return 'it does not belong to a Deployment'
  if (deployment.maxSurge === 0) return 'its Deployment has the strategy Recreate or maxSurge 0'
  if (deployment.isPinned) return 'its Deployment sets nodeName'
  // The claim of a generic ephemeral volume is named after its pod. The successor gets its own claim.
  const shared = claims.filter(({ name }) => !name.startsWith(`${pod.name}-`))
  const exclusive = shared.find(({ accessModes }) => !servesManyNodes(accessModes))
  return exclusive === undefined ? null : `only one node can use its claim ${exclusive.name}`
}

/**
 * Returns why only a selector may start a second pod, or null. An access mode describes the storage. Only several
 * replicas show that the program can share it.
 */
export function whySecondWriter({ writesTo }: PodRecord, replicas: number): string | null {
  return writesTo !== undefined && replicas <= 1 ? `two pods could write to its ${writesTo} at once` : null
}

/** The claim of one replica has the name of its pod at the end. All replicas would share any other volume. */
export function mayGetReplica(pod: PodRecord, replicas: number): boolean {
  if (pod.runsAlone) return false
  return whySecondWriter(pod, replicas) === null || pod.claims.some((claim) => claim.endsWith(pod.name))
}

/** How far the successor of a detached pod has come. `why` says what it lacks. */
export type Successor =
  | { readonly kind: 'available' }
  | {
      readonly kind: 'missing' | 'refused' | 'unscheduled' | 'starting' | 'proving' | 'unproven'
      readonly why: string
      readonly pod?: PodRecord
    }

/** noderoll may evict the detached pod when its successor is available. `pods` are those of its Deployment. */
export function successorOf(
  pod: PodRecord,
  deployment: DeploymentRecord,
  pods: readonly PodRecord[],
  timing: Timing,
  ofDrain?: Proof,
): Successor {
  const proof = ofDrain && deployment.replicas === 1 ? forSingleReplica(ofDrain) : ofDrain
  const wanted = Math.min(deployment.replicas, readyBefore(pod))
  const others = pods.filter(
    (one) => one.uid !== pod.uid && isPodOf(deployment, one) && !isDetached(one) && !one.terminating,
  )
  // The status alone is not enough: it counts the detached pod until the controllers have seen the change.
  // It also counts a pod that is Ready for a moment of its crash loop.
  const available = others.filter((one) => isAvailable(one, timing))
  const ready = available.length
  const unproven = unprovenAmong(others, proof).filter((one) => !mayAwaitLock(one))
  const [doubted] = unproven
  if (proof && doubted && available.filter((one) => !unproven.includes(one)).length < wanted)
    return {
      kind: isPromising(doubted) ? 'proving' : 'unproven',
      pod: doubted,
      why: available.includes(doubted) ? sayUnprovenPod(doubted, proof) : sayUnready(doubted),
    }
  if (Math.min(ready, deployment.availableReplicas) >= wanted) return { kind: 'available' }
  if (ready >= wanted) return { kind: 'starting', why: 'the new pod is Ready, but not available yet (minReadySeconds)' }
  const unready = others.filter((one) => !available.includes(one) && !isFinished(one))
  const next = unready.find(({ nodeName }) => nodeName !== null) ?? unready[0]
  if (next === undefined && deployment.refusal !== undefined) return { kind: 'refused', why: deployment.refusal }
  if (next === undefined)
    return { kind: 'missing', why: `ReplicaSet ${replicaSetOf(pod)} has not created it; check its events` }
  const why = next.ready ? sayUnready(next) : `pod ${podName(next)} is not Ready (${next.whyNotReady ?? next.phase})`
  return { kind: next.nodeName === null && !next.isNominated ? 'unscheduled' : 'starting', why, pod: next }
}

/** A standby runs without a fault, and becomes Ready only after the old pod has ended. */
function mayAwaitLock({ hasStarted, ready, hasFailed, crash }: PodRecord): boolean {
  return hasStarted && !ready && !hasFailed && crash === undefined
}

/** The selector of a Deployment can also match the pods of another one, such as a canary. */
export function isPodOf({ name }: DeploymentRecord, pod: PodRecord): boolean {
  return replicaSetOf(pod)?.replace(/-[^-]+$/, '') === name
}
