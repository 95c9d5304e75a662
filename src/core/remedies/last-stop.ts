// The stored account of a stop, for `status` and the next plan.

import type { Applications, FailedPod, StateNow } from '../model/applications.ts'
import { type Change, union } from '../model/change.ts'
import type { LastStop } from '../model/last-stop.ts'
import { keyOf } from '../model/machine-key.ts'
import { type PodRecord, podName } from '../model/pods.ts'
import type { ClusterRecord } from '../model/record.ts'
import type { Replicas, WorkloadId } from '../model/workload-state.ts'
import { failedPodLines, sayHarm, stillDown } from '../outages/application-lines.ts'

/** The ConfigMap holds only 1 MiB. */
const MOST_ENTRIES = 20
const LONGEST_REASON = 2_000

/** Stores the account beside `lastError`, and adds its harm to that text. Without a stop, removes an outdated account. */
export function withLastStop(record: ClusterRecord, stop: LastStop | undefined): ClusterRecord {
  if (stop === undefined || record.lastError === null)
    return record.lastStop && lastStopOf(record) === undefined ? { ...record, lastStop: null } : record
  const found = stop.failed.length > 0 && stop.applications
  const harm = found ? [sayHarm(found, 'at the stop') ?? [], failedPodLines(found)].flat() : []
  const lastError = [record.lastError, ...harm].join('. ')
  const failed = stop.failed
    .slice(0, MOST_ENTRIES)
    .map((one) => ({ ...one, reason: one.reason.slice(0, LONGEST_REASON) }))
  const applications = stop.applications && onlyHarm(stop.applications)
  return { ...record, lastError, lastStop: { ...stop, failed, applications, errorKey: keyOf(lastError) } }
}

export function lastStopOf({ lastStop, lastError }: ClusterRecord): LastStop | undefined {
  if (!lastStop || lastError === null) return undefined
  const { errorKey, ...stop } = lastStop
  return errorKey === keyOf(lastError) ? stop : undefined
}

/** Returns the open changes on which the stopped rollout has worked. An older account does not name them. */
export function changesOfStop<C extends Pick<Change, 'pool' | 'kind'> & { readonly failure?: unknown }>(
  { changes: named }: LastStop,
  all: readonly C[],
): readonly C[] {
  if (named !== undefined)
    return all.filter(({ pool, kind }) => named.some((one) => one.pool === pool && one.kind === kind))
  return all.some(({ failure }) => failure) ? all.filter(({ failure }) => failure) : all
}

export function workloadsIn(applications: Applications): WorkloadId[] {
  return union(stillDown(applications), applications.failedPods?.map(({ workload }) => workload) ?? [])
}

/** Brings the harm up to date. `now` has each workload of `workloadsIn`; one that is gone wants no pod. */
export function withStateNow(
  applications: Applications,
  state: StateNow,
  now: ReadonlyMap<WorkloadId, Replicas>,
  pods: readonly PodRecord[],
): Applications {
  const { outages, remedies, doubtedNodes } = applications
  const isWhole = (id: WorkloadId): boolean => (now.get(id)?.ready ?? 0) >= (now.get(id)?.wanted ?? 1)
  const failedPods = applications.failedPods?.map((failed): FailedPod => {
    if (now.get(failed.workload)?.wanted === 0) return { ...failed, runsAgain: false, since: 'removed' }
    const isBetweenCrashes = pods.some((pod) => podName(pod) === failed.pod && pod.ready && hasNotOutlivedLastRun(pod))
    return isBetweenCrashes
      ? { ...failed, runsAgain: false, since: 'betweenCrashes' }
      : { ...failed, runsAgain: isWhole(failed.workload) }
  })
  const needsRescue = failedPods?.some(({ since }) => since === 'betweenCrashes') || ![...now.keys()].every(isWhole)
  const down = union(
    [...now].flatMap(([id, { ready, wanted }]) => (ready === 0 && wanted > 0 ? id : [])),
    state.down ?? [],
  )
  // The outage has gone on after the stop, so its stored time is too short.
  const hasLasted = outages.workloads.some(({ isStillDown }) => isStillDown)
  const workloads = outages.workloads.map((one) => ({ ...one, isStillDown: down.includes(one.workload) }))
  return {
    outages: { ...outages, workloads, ...(hasLasted && { isPartial: true }) },
    ...(failedPods && { failedPods }),
    ...state,
    ...(down.length > 0 && { down }),
    ...(remedies && needsRescue && { remedies }),
    ...(doubtedNodes && { doubtedNodes }),
  }
}

/** Only a run that is much longer than the crashed one shows a repair. */
function hasNotOutlivedLastRun({ crash }: PodRecord): boolean {
  return crash !== undefined && crash.upSeconds < 2 * crash.ranSeconds
}

function onlyHarm(applications: Applications): Applications {
  const { outages, failedPods, down, downBefore, others, doubtedNodes, remedies } = applications
  const workloads = outages.workloads.filter(({ isAccident }) => isAccident).slice(0, MOST_ENTRIES)
  return {
    outages: { ...outages, count: workloads.length, unplanned: workloads.length, workloads },
    ...(failedPods && { failedPods: failedPods.slice(0, MOST_ENTRIES) }),
    ...(down && { down: down.slice(0, MOST_ENTRIES) }),
    ...(downBefore && { downBefore }),
    ...(others && { others }),
    ...(doubtedNodes && { doubtedNodes }),
    ...(remedies && { remedies }),
  }
}
