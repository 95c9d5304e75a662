// What counts as the progress of a drain. Each figure must pass its own record, so no crash loop counts twice.

import type { NodeRecord } from '../model/node.ts'
import type { PodRecord } from '../model/pods.ts'
import { isAvailable, isUnschedulable, type Timing } from '../workloads/pod-health.ts'
import type { PodLookup } from '../workloads/pod-lookup.ts'
import { templateOf } from '../workloads/workload.ts'
import { servedWorkload } from './left-down.ts'

export type Figures = ReadonlyMap<string, number>

/** Counts the pods that can stand in for the `waiting` ones. By template, so that a slow update counts, too. */
export function standInsFor(
  waiting: readonly PodRecord[],
  pods: PodLookup,
  cordoned: ReadonlySet<string>,
  timing: Timing,
): Figures {
  const figures = new Map<string, number>()
  for (const id of new Set(waiting.flatMap((pod) => servedWorkload(pod) ?? [])))
    for (const pod of pods.of(id).filter((one) => isAvailable(one, timing) && !cordoned.has(one.nodeName ?? ''))) {
      const key = `${id} ${templateOf(pod)}`
      figures.set(key, (figures.get(key) ?? 0) + 1)
    }
  return figures
}

/** Returns the other pods of the workloads that have a `waiting` one. They share its limit. */
export function siblingsOf(waiting: readonly PodRecord[], pods: PodLookup): PodRecord[] {
  const ids = new Set(waiting.flatMap((pod) => (pod.terminating ? [] : (servedWorkload(pod) ?? []))))
  return [...ids].flatMap((id) => pods.of(id)).filter(({ nodeName }) => nodeName !== waiting[0]?.nodeName)
}

/** True if a sibling may need a machine that is changing. Later nodes do not count, so that each wait has an end. */
export function awaitsMachine(node: string, siblings: readonly PodRecord[], nodes: readonly NodeRecord[]): boolean {
  const own = nodes.find(({ name }) => name === node)?.marks.attempt
  const isAhead = ({ marks: { attempt, acting, failure } }: NodeRecord): boolean =>
    !!own &&
    !!attempt &&
    acting?.rollout === own.rollout &&
    !failure &&
    (attempt.token === own.token || attempt.at < own.at)
  return siblings.some(isUnschedulable) && nodes.some((one) => one.name !== node && isAhead(one))
}

/** Returns the records with these figures, or null if none has risen. */
export function newRecords(records: Figures, figures: Figures): Figures | null {
  const risen = [...figures].filter(([key, figure]) => figure > (records.get(key) ?? 0))
  return risen.length === 0 ? null : new Map([...records, ...risen])
}
