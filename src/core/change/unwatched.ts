// A drain can end between the eviction of its pods and the end of their watch. Its retry no longer finds them on its nodes.

import { type Change, union } from '../model/change.ts'
import { keyOf } from '../model/machine-key.ts'
import type { NodeRecord } from '../model/node.ts'
import { isMaintenance, type Unwatched } from '../model/node-drain.ts'
import type { ClusterRecord } from '../model/record.ts'
import type { Disturbed } from '../model/workload-state.ts'
import { withEvictions } from '../workloads/evictions.ts'

const RECENT_MS = 3_600_000

/** Adds the open change of a running or killed drain. A move needs no note, because its retry soaks the new pool again. */
export function unwatchedIn({ unwatched = null, changes }: ClusterRecord): Unwatched | null {
  let all = unwatched
  for (const { drain, due, workloads } of changes ?? []) {
    if (!isMaintenance(drain) || workloads.length === 0) continue
    all = {
      nodes: union(all?.nodes ?? [], Object.keys(due)),
      workloads: withEvictions(all?.workloads ?? [], workloads),
      tied: union(all?.tied ?? [], drain?.tied ?? []),
    }
  }
  return all
}

/** A new drain replaces the open change. The note stays while a drain of one of its nodes would be a retry. */
export function unwatchedAtStart(record: ClusterRecord, nodes: readonly NodeRecord[], nowMs: number): Unwatched | null {
  const all = unwatchedIn(record)
  return all && isRetryOf(all, nodes, nowMs) ? all : null
}

/** A retry answers for the pods of its earlier attempts, as it does for its own. */
export function movedByRetriedDrain(changes: readonly Change[]): Disturbed[] {
  return changes.flatMap(({ drain, workloads }) => (drain?.wereTied ? workloads : []))
}

/** A drain that is done has watched the pods of earlier ones only if it was their retry. */
export function unwatchedAfter(record: ClusterRecord, change: Change, isDone: boolean): Unwatched | null {
  if (!isDone) return unwatchedIn({ ...record, changes: [change] })
  return change.drain?.wereTied ? null : (record.unwatched ?? null)
}

/** A release accepts the pods that a stop has named as failing. It knows nothing of the others. */
export function unwatchedAfterRelease(record: ClusterRecord): Unwatched | null {
  const all = unwatchedIn(record)
  const accepted = new Set(record.lastDrain?.failing?.map(({ workload }) => workload))
  return all && { ...all, workloads: all.workloads.filter(({ id }) => !accepted.has(id)) }
}

/** If its nodes have been back in service for long, their next drain is another maintenance. */
export function isRetryOf({ nodes, workloads }: Unwatched, sources: readonly NodeRecord[], nowMs: number): boolean {
  const isRecent = workloads.some(({ atMs }) => nowMs - atMs < RECENT_MS)
  return sources.some(({ name, unschedulable }) => nodes.includes(keyOf(name)) && (unschedulable || isRecent))
}

/** The end of a drain removes its marks. So until its retry has closed the nodes again, only their cordon shows them. */
export function wasEmptied({ name, unschedulable }: NodeRecord, changes: readonly Change[]): boolean {
  return unschedulable && changes.some(({ drain, due }) => drain?.wereTied && !drain.tied && keyOf(name) in due)
}
