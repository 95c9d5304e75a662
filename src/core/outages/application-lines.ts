import { sayAvoided } from '../marks/avoid.js'
import type { Applications, FailedPod, Outages, PodFailure, WorkloadOutage } from '../model/applications.js'
import { union } from '../model/change.js'
import { sayNames } from '../text/lists.js'
import { sayTimeSpan } from '../time/time-span.js'
import { withoutKind } from '../workloads/workload.js'

const MOST_LINES = 5

/** Says what the applications have gone through. Returns nothing if all have kept running. */
export function applicationLines(applications: Applications | undefined): string[] {
  if (applications === undefined) return []
  const { failedPods = [], outages, avoidedNodes = [] } = applications
  const pods = union(failedPods.map(sayFailedPod))
  return [
    ...pods.slice(0, MOST_LINES),
    ...(pods.length > MOST_LINES ? [`${pods.length - MOST_LINES} more pods have failed; the report names them`] : []),
    ...outageLines(outages),
    ...(avoidedNodes.length > 0 ? [sayAvoided(avoidedNodes)] : []),
  ]
}

export function sayPodFault({ reason, exitCode }: PodFailure): string {
  if (exitCode === undefined) return reason
  return reason === 'Error' ? `exit code ${exitCode}` : `${reason}, exit code ${exitCode}`
}

export function sayDownTime({ seconds }: WorkloadOutage, { isPartial }: Outages): string {
  return `${isPartial ? 'at least ' : ''}${sayTimeSpan(seconds)}`
}

/** A new pod also cures other faults, so this does not say that the change was the cause. */
function sayFailedPod(pod: FailedPod): string {
  const { workload, node, exitCode, movedTo, runsAgain } = pod
  if (pod.isStarting)
    return `${withoutKind(workload)} is still starting on ${node}, or hangs. noderoll has not moved it`
  const verb = exitCode === undefined ? 'failed' : 'crashed'
  const failed = `${withoutKind(workload)} ${verb} on ${node} (${sayPodFault(pod)})`
  if (movedTo === undefined) return `${failed}, and its pod is still there`
  const elsewhere = movedTo.filter((name) => name !== node)
  const moved = elsewhere.length === 0 ? 'evicted its pod' : `moved it to ${sayNames(elsewhere, 3)}`
  return `${failed}. noderoll ${moved}, ${runsAgain ? 'and it runs again' : 'but it still lacks pods'}`
}

function outageLines(outages: Outages): string[] {
  const { count, unplanned, isPartial, workloads } = outages
  if (count === 0) return []
  const say = (one: WorkloadOutage): string => `${withoutKind(one.workload)} (${sayDownTime(one, outages)})`
  const surprises = workloads.filter(({ isPlanned }) => isPlanned === false).map(say)
  const planned = workloads.filter(({ isPlanned }) => isPlanned !== false)
  const down = workloads.flatMap(({ workload, isStillDown }) => (isStillDown ? withoutKind(workload) : []))
  const title = planned.every(({ isPlanned }) => isPlanned) ? 'Outages that the plan had named' : 'Outages'
  return [
    down.length > 0 && `Still down: ${sayNames(down)}`,
    unplanned > 0 && `Outages that the plan had not named: ${sayNames(surprises, 5, unplanned)}`,
    planned.length > 0 && `${title}: ${sayNames(planned.map(say), 3, count - unplanned)}`,
    isPartial === true && 'There may be more outages, because noderoll has not watched all the time',
  ].filter((line) => line !== false)
}
