import { detachChange, isDetached, replicaSetOf } from '../../core/drain/detached.js'
import {
  type DeploymentRecord,
  isPodOf,
  startsFirst,
  whyNoSuccessor,
  whyStillNeeded,
} from '../../core/drain/start-first.js'
import type { PodRecord } from '../../core/pods.js'
import type { DrainPolicy } from '../../core/spec.js'
import { isServing } from '../../core/workloads/workload.js'
import { PortError } from '../../ports/errors.js'
import { inParallel } from '../../ports/in-parallel.js'
import type { Step } from '../run/define-step.js'

/** Pause between two checks of one pod's successor. */
export const SUCCESSOR_CHECK_MS = 1_000
const PODS_AT_ONCE = 5

interface Successors {
  readonly warnings: readonly string[]
  /** Starts the successors of these pods. Returns, by UID, why a pod must not be evicted yet. */
  start(due: readonly PodRecord[]): Promise<ReadonlyMap<string, string>>
}

/**
 * Implements `drain.startFirst`: detaches a pod from its ReplicaSet, which then creates a successor. Also completes the
 * move of pods that an earlier attempt or rollout has detached. `mustBeMine` throws if the batch has lost the node.
 */
export function successors(step: Step, policy: DrainPolicy, mustBeMine: () => Promise<void>): Successors {
  const {
    connections: { cluster },
    attempt,
  } = step
  const warnings: string[] = []
  const checked = new Map<string, { readonly why: string | null; readonly atMs: number }>()
  const withoutSuccessor = new Set<string>()
  return {
    warnings,
    start: async (due) => {
      const waiting = new Map<string, string>()
      const moving = due.filter((pod) => isDetached(pod) || startsFirst(pod, policy))
      const errors: unknown[] = []
      // Let all requests end before an error ends the drain. A late patch could otherwise follow the undo.
      await inParallel(moving, PODS_AT_ONCE, async (pod) => {
        const why = errors.length > 0 ? null : await whyRecently(pod).catch((error) => void errors.push(error))
        if (why) waiting.set(pod.uid, why)
      })
      if (errors.length > 0) throw namingTheRole(errors[0])
      return waiting
    },
  }

  async function whyRecently(pod: PodRecord): Promise<string | null> {
    if (withoutSuccessor.has(pod.uid)) return null
    const last = checked.get(pod.uid)
    const atMs = performance.now()
    if (last !== undefined && atMs - last.atMs < SUCCESSOR_CHECK_MS) return last.why
    const why = await advance(pod)
    checked.set(pod.uid, { why, atMs })
    return why
  }

  async function advance(pod: PodRecord): Promise<string | null> {
    const deployment = await deploymentOf(step, pod)
    const warning = isDetached(pod) ? null : await whyEvictedFirst(step, pod, deployment)
    if (warning !== null) warnings.push(warning)
    if (warning !== null || deployment === null) {
      withoutSuccessor.add(pod.uid)
      return null
    }
    const pods = await cluster.selectedPods({ ...deployment.selector, namespace: pod.namespace }, attempt.signal)
    // The drain's watch may not show the patch yet.
    const current = pods.find(({ uid }) => uid === pod.uid) ?? pod
    if (isDetached(current)) return whyStillNeeded(current, deployment, pods)
    const ready = pods.filter((one) => isPodOf(deployment, one) && isServing(one)).length
    await mustBeMine()
    attempt.mayStillAct()
    await cluster.patchPod(current, detachChange(current, ready), attempt.signal)
    return 'is waiting for a successor (drain.startFirst)'
  }
}

export async function deploymentOf({ connections, attempt }: Step, pod: PodRecord): Promise<DeploymentRecord | null> {
  const replicaSet = replicaSetOf(pod)
  return replicaSet === null ? null : connections.cluster.deploymentOf(pod.namespace, replicaSet, attempt.signal)
}

/** Returns a warning if noderoll cannot start the successor of this pod first. */
export async function whyEvictedFirst(
  { connections: { cluster }, attempt }: Step,
  pod: PodRecord,
  deployment: DeploymentRecord | null,
): Promise<string | null> {
  const claims = pod.claims.map(async (name) => ({
    name,
    accessModes: await cluster.accessModesOf(pod.namespace, name, attempt.signal),
  }))
  return whyNoSuccessor(pod, deployment, await Promise.all(claims))
}

/** Adds the remedy to an error about a missing permission. Returns other errors unchanged. */
export function namingTheRole(error: unknown): unknown {
  if (!(error instanceof PortError) || !error.notAllowed) return error
  const fix =
    'drain.startFirst needs the ClusterRole noderoll-start-first. Bind it (docs/drain.md), or remove drain.startFirst'
  return new PortError(error.kind, `${error.message}; ${fix}`, { cause: error, notAllowed: true })
}
