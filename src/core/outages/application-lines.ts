import type { Applications, FailedPod, Outages, PodFailure, WorkloadOutage } from '../model/applications.ts'
import { union } from '../model/change.ts'
import type { WorkloadId } from '../model/workload-state.ts'
import { withoutKind } from '../model/workload-state.ts'
import { sayNames } from '../text/lists.ts'
import { sayTimeSpan } from '../time/time-span.ts'
import { isDaemonSet } from '../workloads/workload.ts'

/** Says what the applications have gone through in a rollout that is done. */
export function applicationLines(applications: Applications | undefined): string[] {
  if (applications === undefined) return []
  const harm = sayHarm(applications)
  const lines = [...(harm ? [harm] : []), ...failedPodLines(applications), ...outageLines(applications, true)]
  return lines.length > 0 || applications.lost ? lines : ['Nothing went down']
}

export function hasHarm(applications: Applications | undefined): boolean {
  return applications !== undefined && sayHarm(applications) !== null
}

/** Names what is down, or else what still lacks pods. Returns null if neither exists. */
export function sayHarm(applications: Applications, when = 'now'): string | null {
  const down = stillDown(applications).map(withoutKind)
  if (down.length > 0) return `Down ${when}: ${sayNames(down)}`
  const failing = applications.failedPods?.filter(({ runsAgain, since }) => !runsAgain && since !== 'removed') ?? []
  const names = union(failing.map(({ workload }) => withoutKind(workload)))
  return names.length > 0 ? `Up ${when}, but not healthy: ${sayNames(names)}` : null
}

/** Says which pods have failed where, with one line for each workload. Those that are down come first. */
export function failedPodLines(applications: Applications): string[] {
  const { failedPods = [], outages } = applications
  const down = stillDown(applications)
  const ids = union(failedPods.map(({ workload }) => workload))
  return union(
    down.filter((id) => ids.includes(id)),
    ids,
  ).flatMap((id) => {
    const own = failedPods.filter(({ workload }) => workload === id)
    const worst = own.find(({ runsAgain }) => !runsAgain) ?? own[0]
    return worst ? sayFailedPod(worst, sayNames(union(own.map(({ node }) => node)), 3), outages) : []
  })
}

export function stillDown({ outages, down = [] }: Applications): WorkloadId[] {
  return union(
    down,
    outages.workloads.flatMap(({ workload, isStillDown }) => (isStillDown ? workload : [])),
  )
}

export function sayPodFault({ reason, exitCode, container }: PodFailure): string {
  if (exitCode === undefined) return reason
  const cause = reason === 'Error' ? `exit code ${exitCode}` : `${reason}, exit code ${exitCode}`
  return container === undefined ? cause : `container ${container}, ${cause}`
}

/** The pod of a DaemonSet looks Ready for some time after its machine has stopped. Kubernetes counts whole seconds. */
export function sayDownTime({ workload, seconds }: WorkloadOutage, { isPartial }: Outages): string {
  if (seconds === 0) return 'a moment'
  return `${isPartial || isDaemonSet(workload) ? 'at least ' : ''}${sayTimeSpan(seconds)}`
}

/** A new pod also cures other faults, so this does not say that the change was the cause. */
function sayFailedPod(pod: FailedPod, nodes: string, outages: Outages): string {
  const { workload, exitCode, isStarting, runsAgain, since } = pod
  const name = withoutKind(workload)
  if (isStarting && !runsAgain && !since)
    return `${name} is still starting on ${nodes}, or hangs. noderoll has not moved it`
  const failed = `${name} ${exitCode === undefined ? 'failed' : 'crashed'} on ${nodes} (${sayPodFault(pod)})`
  const outage = outages.workloads.find((one) => one.workload === workload && one.isAccident)
  const lasted = outage
    ? `${outage.isStillDown ? 'has been' : 'was'} down for ${sayDownTime(outage, outages)}, and `
    : ''
  return `${failed}. It ${lasted}${sayFate(pod)}`
}

function sayFate({ node, movedTo, runsAgain, since }: FailedPod): string {
  if (since === 'removed') return 'has been deleted, or scaled to 0'
  if (since === 'betweenCrashes') return 'is Ready now, but may crash again'
  const elsewhere = sayNames(movedTo?.filter((name) => name !== node) ?? [], 3)
  if (runsAgain) return elsewhere === '' ? 'runs again' : `runs again on ${elsewhere}`
  if (movedTo === undefined) return 'still has its pod there'
  return `still lacks pods after ${elsewhere === '' ? 'its eviction' : `its move to ${elsewhere}`}`
}

function sayOutage(outage: WorkloadOutage, outages: Outages): string {
  return `${withoutKind(outage.workload)} (${sayDownTime(outage, outages)})`
}

/** Names the outages of the change that have ended, except those of the failed pods. */
export function outageLines(applications: Applications, namesDataElsewhere = false): string[] {
  const { lost = { data: [], pods: [] }, outages, failedPods = [], earlierOutages = [] } = applications
  const { count, unplanned, isPartial, workloads } = outages
  const told = [...stillDown(applications), ...failedPods.map(({ workload }) => workload)]
  const sayUntold = (title: string, some: readonly WorkloadOutage[], all: number): string | false => {
    const untold = some.filter(({ workload }) => !told.includes(workload)).map((one) => sayOutage(one, outages))
    return untold.length > 0 && `${title}: ${sayNames(untold, 3, all - some.length + untold.length)}`
  }
  const surprises = workloads.filter(({ isPlanned }) => isPlanned === false)
  const planned = workloads.filter(({ isPlanned }) => isPlanned !== false)
  const title = planned.every(({ isPlanned }) => isPlanned) ? 'Down as planned' : 'Down for a time'
  const earlier = earlierOutages.filter((id) => !told.includes(id)).map(withoutKind)
  return [
    lost.data.length > 0 && !namesDataElsewhere && `Lost their data: ${sayNames(lost.data, 3)}`,
    lost.pods.length > 0 && `Ended for good: ${sayNames(lost.pods, 3)}`,
    sayUntold('Down unexpectedly', surprises, unplanned),
    sayUntold(title, planned, count - unplanned),
    earlier.length > 0 && `Down in earlier attempts: ${sayNames(earlier, 3)}`,
    isPartial === true &&
      `There may be ${count > 0 ? 'more' : 'unseen'} outages, because noderoll has not watched all the time`,
  ].filter((line) => line !== false)
}
