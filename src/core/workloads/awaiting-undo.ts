// One changed node can break a workload on all others. Its pods then fail until the undo has reached that node.

import type { Baseline } from '../model/baseline.ts'
import type { Change } from '../model/change.ts'
import { keyOf } from '../model/machine-key.ts'
import { isSealed, type PodRecord } from '../model/pods.ts'
import type { Count } from './count.ts'
import { has } from './judgement.ts'
import { type Memory, pastsIn } from './past.ts'
import { healthOf, isAvailable, type Timing } from './pod-health.ts'
import type { PodLookup } from './pod-lookup.ts'
import { isOnChanged, type Surroundings } from './surroundings.ts'
import { isFinished, workloadOf } from './workload.ts'

const MOST_AWAITING = 2_000

/** Notes what the change has harmed. The baseline of a finished change is gone, so an outage counts, too. */
export function beforeUndo(baseline: Baseline, changes: readonly Change[], counts: readonly Count[]): Baseline {
  const hasOutage = ({ pods, wanted, around }: Count): boolean =>
    pods.filter((pod) => fails(pod, around)).length >= wanted / 2
  const harmed = counts.filter((count) => has(count, 'blamed', 'foreign') || hasOutage(count)).map(({ id }) => id)
  const failed = changes.flatMap(({ failure }) => failure?.workloads ?? [])
  return { ...baseline, awaitingUndo: [...new Set([...failed, ...harmed].map(keyOf))].slice(0, MOST_AWAITING) }
}

/** Like `pastsIn`. A repair forgets the baseline, but an undo must still answer for the nodes that it has returned. */
export function pastsWithUndo(memory: Memory, pods: PodLookup, around: Surroundings): ReturnType<typeof pastsIn> {
  const usual = pastsIn(memory)
  if (!memory.baselineOfUndo) return usual
  const strict = pastsIn({ ...memory, baseline: memory.baselineOfUndo })
  const lacksOnUndone = (pod: PodRecord): boolean =>
    isOnChanged(pod, around) && !isFinished(pod) && !isAvailable(pod, around)
  return (id, createdAtMs) => (pods.of(id).some(lacksOnUndone) ? strict : usual)(id, createdAtMs)
}

/** An undo takes these nodes first. On any other, it would take a working pod from a workload that lacks one. */
export function nodesWithFailingPods(pods: PodLookup, timing: Timing): Set<string> {
  return new Set(failingPods(pods, timing).flatMap(({ nodeName }) => nodeName ?? []))
}

export function failingPods(pods: PodLookup, timing: Timing): PodRecord[] {
  const troubled = pods.where(
    (pod) => (!pod.ready || isSealed(pod) || pod.crash !== undefined) && workloadOf(pod) !== null,
  )
  return troubled.filter((pod) => fails(pod, timing))
}

function fails(pod: PodRecord, timing: Timing): boolean {
  return pod.nodeName !== null && !isFinished(pod) && healthOf(pod, timing) === 'failing'
}
