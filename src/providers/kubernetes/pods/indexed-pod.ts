import { MIRROR, type PodRecord } from '../../../core/model/pods.ts'
import type { WorkloadId } from '../../../core/model/workload-state.ts'
import { isServing } from '../../../core/workloads/pod-health.ts'
import { workloadOf } from '../../../core/workloads/workload.ts'
import { type Stamps, stampsOf } from './node-clock.ts'
import { podRecord, readPod, type WirePod } from './pod-record.ts'

/** A pod in the cache. */
export interface IndexedPod extends Stamps {
  readonly id: WorkloadId | null
  readonly version: string
  /** Its times count up to `FAR_MS`. */
  readonly record: PodRecord
  /** Only for a pod that is not serving, or has crashed. More of its record depends on the time. */
  readonly troubled?: WirePod
}

/** No pod has a later time, so no age is cut off at zero. */
const FAR_MS = Date.UTC(2200, 0)

export function indexedPod(item: unknown): IndexedPod {
  const wire = readPod(item)
  const record = podRecord(wire, FAR_MS)
  const pod = { id: workloadOf(record), version: wire.metadata.resourceVersion ?? '', record, ...stampsOf(wire) }
  if (isServing(record) && record.crash === undefined) return pod
  const annotations = { ...record.annotations, ...(record.mirror && { [MIRROR]: '' }) }
  return { ...pod, troubled: { ...wire, metadata: { ...wire.metadata, annotations } } }
}

export function recordAt({ record, troubled, earlyMs }: IndexedPod, nowMs: number, aheadMs: number): PodRecord {
  if (troubled !== undefined) return podRecord(troubled, nowMs, aheadMs)
  const { ageSeconds, readySeconds, pendingSeconds = earlyMs / 1000 } = record
  const farSeconds = (FAR_MS - nowMs) / 1000
  return {
    ...record,
    ageSeconds: ageSeconds === null ? null : Math.max(0, ageSeconds - farSeconds),
    ...(readySeconds !== undefined && { readySeconds: readySeconds - farSeconds + aheadMs / 1000 }),
    ...(aheadMs !== 0 && { pendingSeconds: Math.max(0, pendingSeconds - aheadMs / 1000) }),
  }
}
