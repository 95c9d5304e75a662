// Whether pods have proven a change. `hasRunPod`, the ledger and the slow start only remember these answers.
import { nameOf } from '../model/member.ts'
import type { PodRecord } from '../model/pods.ts'
import type { ChangedNode } from './changed-nodes.ts'
import { type Health, isAtLeast, isCreatedSince, type Standard } from './pod-health.ts'

/** By name, the nodes that run with the change, each with a time before its change. */
export type ChangedNodes = ReadonlyMap<string, { readonly pool: string; readonly sinceMs: number }>

type Moment = Standard & { readonly nowMs: number }

/** Returns the pools in which one of these pods has started on a changed node, and has reached this level. */
export function provenPools(level: Health, pods: readonly PodRecord[], changed: ChangedNodes, at: Moment): Set<string> {
  return new Set(
    pods.flatMap((pod) => {
      const node = changed.get(pod.nodeName ?? '')
      return node && hasStartedSince(pod, node.sinceMs, at) && isAtLeast(level, pod, at) ? node.pool : []
    }),
  )
}

/** A pod can have been Pending while its node changed. */
export function hasStartedSince(pod: PodRecord, sinceMs: number, { nowMs }: Moment): boolean {
  return isCreatedSince({ ...pod, ageSeconds: (pod.ageSeconds ?? 0) - (pod.pendingSeconds ?? 0) }, sinceMs, nowMs)
}

export function changedByName(changed: readonly ChangedNode[]): ChangedNodes {
  return new Map(changed.map(({ member, sinceMs }) => [nameOf(member), { pool: member.pool, sinceMs }]))
}
