import type { Concluded, ReleaseInput } from '../../api/activities.ts'
import { sayDown } from '../../core/change/verdict.ts'
import { workingAtBaseline } from '../../core/drain/last-pod.ts'
import { avoidedAmong } from '../../core/marks/avoid.ts'
import type { Aftermath, FailedPod, NotedPod, PodFailure } from '../../core/model/applications.ts'
import type { Change } from '../../core/model/change.ts'
import { acceptedWorkloads, failureIdOf, union } from '../../core/model/change.ts'
import { drainAmong, hasNoMachines } from '../../core/model/node-drain.ts'
import type { PodRecord } from '../../core/model/pods.ts'
import { isIgnored, termsOf } from '../../core/model/terms.ts'
import type { WorkloadId } from '../../core/model/workload-state.ts'
import { doubtedAmong, downIn, podsOnChanged, runningNodes, stateNow, unexcused } from '../../core/outages/state-now.ts'
import { rescueRemedies } from '../../core/rescue/advice.ts'
import { failingOnChanged } from '../../core/rescue/failing-pods.ts'
import { notedIn, noteOf } from '../../core/rescue/noted-pods.ts'
import { bounded, sayNames } from '../../core/text/lists.ts'
import type { Judged } from '../../core/workloads/judgement.ts'
import { isCreatedSince, mayBeSlow, timingOf } from '../../core/workloads/pod-health.ts'
import type { PodLookup } from '../../core/workloads/pod-lookup.ts'
import { isSkipped } from '../../core/workloads/scope.ts'
import type { Surroundings } from '../../core/workloads/surroundings.ts'
import { alarmSeconds, awaitsRestart } from '../../core/workloads/watch.ts'
import { isFinished } from '../../core/workloads/workload.ts'
import { PortError } from '../../ports/errors.ts'
import { inParallel } from '../../ports/in-parallel.ts'
import { withReceivers } from '../cluster/drain-facts.ts'
import type { ClusterFacts } from '../cluster/facts.ts'
import { inTime } from '../run/attempt.ts'
import type { Step } from '../run/define-step.ts'
import { poll } from '../run/poll.ts'
import { type ChangedFacts, changedFactsOf, runningChanges, surveyChange } from '../workloads/changed-facts.ts'
import { readFates } from '../workloads/read-fates.ts'
import { readOutages } from '../workloads/read-outages.ts'
import { READS_AT_ONCE, WorkloadReader } from '../workloads/workload-reader.ts'
import { storeNotes } from './store-notes.ts'

const LONGEST_SECONDS = 60
/** A kubelet starts a crashed container again after at most five minutes. */
const BACK_OFF_SECONDS = 330
const MOST_NODES = 10

type Found = Pick<Concluded, 'outages' | 'aftermath' | 'unexcused'>
type Watched = NonNullable<ReleaseInput['applications']>

/** The part of the final cleanup that looks at the applications. It never fails that cleanup. */
export async function readApplications(step: Step, input: ReleaseInput, facts: ClusterFacts): Promise<Found> {
  const { applications } = input
  if (applications === undefined) return {}
  const tooLate = (): Error => new PortError('unreachable', 'the pods of the cluster did not arrive in time')
  const seconds = Math.min(LONGEST_SECONDS, step.attempt.givenSeconds / 4)
  try {
    const timing = timingOf(applications.workloads)
    const look = (): Promise<Found> =>
      inTime(step.attempt, 2 * seconds, tooLate, (attempt) =>
        // A pod can restart between the last check and this moment.
        poll(
          attempt,
          Math.min(seconds, alarmSeconds(timing)),
          () => readOnce({ ...step, attempt }, input, applications, facts),
          ({ unexcused = [] }) => sayDown(unexcused)[0] ?? false,
        ),
      )
    const found = await look()
    if (found.unexcused === undefined) return found

    // The job may have cured the server of a client that an earlier one has left in its back-off.
    const [down, moved] = [found.unexcused, runningChanges(facts).flatMap((one) => one.workloads.map(({ id }) => id))]
    const read = (): Promise<PodLookup> => step.connections.cluster.allPods('recent', step.attempt.signal)
    const whyWait = (pods: PodLookup): string | false =>
      down.every((id) => awaitsRestart({ id, around: timing }, pods.of(id), moved, pods)) &&
      `the next start of ${sayNames(down)}`
    if (!whyWait(await read())) return found
    await poll(step.attempt, Math.min(BACK_OFF_SECONDS, step.attempt.givenSeconds / 4), read, whyWait)
    return await look()
  } catch (error) {
    if (!(error instanceof PortError)) throw error
    return {}
  }
}

async function readOnce(step: Step, input: ReleaseInput, applications: Watched, facts: ClusterFacts): Promise<Found> {
  const [{ cluster }, { signal }] = [step.connections, step.attempt]
  const outages = await readOutages(step, applications.cursor)
  const earlierOutages = bounded(union(runningChanges(facts).flatMap((change) => change.outages ?? [])))
  const earlier = earlierOutages.length > 0 && { earlierOutages }
  const changed = changedFactsOf(await withReceivers(step, facts), applications, applications.changes)
  const isDone = input.outcome?.clearLastError === true
  const failures = isDone ? {} : await readFailures(step, input, applications, facts, changed)
  const [listed, pods] = await Promise.all([cluster.allWorkloads(signal), cluster.allPods('recent', signal)])
  const isWhole = listed !== 'forbidden'
  const failing = failures.failedPods?.map(({ workload }) => workload) ?? []
  const seen = outages?.workloads.map(({ workload }) => workload) ?? []
  // An acceptance or a rest makes an outage a part of the baseline.
  const known = union(
    leftDown(step, facts),
    earlierOutages,
    applications.wereDown ?? [],
    seen,
    failing,
    failedIn(changed.changes),
  )
  const isNew = (id: WorkloadId): boolean =>
    (changed.baseline === null && !isDone) || known.includes(id) || workingAtBaseline(id, changed.baseline) > 0
  const wanting = isWhole ? listed : pods.outages().spans.map(({ id, isOpen }) => ({ id, wanted: Number(isOpen) }))
  const census = { listed: wanting, pods: pods.all(), running: runningNodes(facts.nodes, facts.members) }
  const down = downIn(census)
  const now = stateNow(down, isNew, isWhole)
  if (isDone) {
    const denying = await withoutExcuse(step, down.filter(isNew), applications, changed, pods)
    return { outages, aftermath: { ...now, ...earlier }, ...(denying.length > 0 && { unexcused: denying }) }
  }
  const doubtedNodes = bounded(doubtedAmong(facts.nodes, pods))
  return { outages, aftermath: { ...failures, ...now, ...(doubtedNodes.length > 0 && { doubtedNodes }), ...earlier } }
}

async function withoutExcuse(
  step: Step,
  down: readonly WorkloadId[],
  spec: Watched,
  { changes, baseline }: ChangedFacts,
  pods: PodLookup,
): Promise<readonly WorkloadId[]> {
  const [reader, drain] = [new WorkloadReader(step), drainAmong(changes)]
  const skipped = await inParallel(down, READS_AT_ONCE, async (id) => {
    const workload = await reader.workload(id)
    return workload !== null && isSkipped({ id, workload, pods: pods.of(id) }, spec) ? id : []
  })
  const named = union(skipped.flat(), acceptedWorkloads(changes))
  const hasAcceptance = changes.some(({ accepted }) => accepted.failures.length > 0)
  const isAccepted = (id: WorkloadId): boolean =>
    named.includes(id) || isIgnored(id, drain) || (hasAcceptance && workingAtBaseline(id, baseline) === 0)
  return bounded(unexcused(down, { ...termsOf(drain), pods, isAccepted }))
}

/** The change of a drain ends with its stop. Its retry still answers for what that has left down. */
function leftDown({ target }: Step, { record }: ClusterFacts): readonly WorkloadId[] {
  return (hasNoMachines(target) && record.value.lastStop?.applications?.down) || []
}

function failedIn(changes: readonly Change[]): WorkloadId[] {
  return union(
    changes.flatMap(({ failure }) => failure?.workloads ?? []),
    acceptedWorkloads(changes),
  )
}

async function readFailures(
  step: Step,
  { rollout, stop }: ReleaseInput,
  { drain, workloads }: Watched,
  cluster: ClusterFacts,
  facts: ChangedFacts,
): Promise<Aftermath> {
  const failureId = failureIdOf(rollout)
  const { changes, changed, baseline } = facts
  if (baseline === null || changed.length === 0) return {}
  const moves = {
    notes: notedIn(changes),
    failure: changes.find((one) => one.failure?.id === failureId)?.failure ?? undefined,
  }
  const sent = moves.notes.filter(({ movedAfter }) => movedAfter === failureId)
  const moved = sent.map(({ workload }) => workload)
  const survey = await surveyChange(step, facts, { spec: { workloads }, open: [], inProgress: [], isEnd: true })
  const { pods, around } = survey
  const judged = await survey.withTroubled(union(moved, moves.failure?.workloads ?? []))
  const failing = judged.flatMap((one) => failingOnChanged(one, drain))
  const fates = await readFates(failing, survey, drain, moves)
  // A person who follows the advice removes this evidence, too.
  const isNoted = (pod: PodRecord): boolean => moves.notes.some(({ uid }) => uid === pod.uid)
  const unnoted = fates.flatMap(({ pod }) => (isNoted(pod) ? [] : noteOf(pod, around.nowMs)))
  await storeNotes(step, facts, unnoted)

  const failedPods = bounded([
    ...sent.flatMap((note) => afterMove(note, judged, Date.parse(moves.failure?.at ?? '')) ?? []),
    ...fates.map(({ pod }) => stillThere(pod, around)),
  ])
  const avoidedNodes = bounded(avoidedAmong(cluster.nodes))
  const open = cluster.nodes.flatMap(({ name, unschedulable }) => (unschedulable ? [] : name))
  const blocked = stop?.failed.flatMap(({ type, node }) => (type === 'DrainBlocked' ? node : [])) ?? []
  const suspects = moves.failure?.workloads ? podsOnChanged(around.changed.keys(), pods) : []
  const remedies = rescueRemedies({ fates, judged, moved, changes, pods, around, drain, open, blocked })
  return {
    ...(failedPods.length > 0 && { failedPods }),
    ...(avoidedNodes.length > 0 && { avoidedNodes }),
    ...(suspects.length > 0 && { podsOnSuspectNodes: bounded(suspects) }),
    ...(remedies.length > 0 && { remedies }),
  }
}

/** Returns null if the pod has not left. */
function afterMove(note: NotedPod, judged: readonly Judged[], sinceMs: number): FailedPod | null {
  const own = judged.find(({ id }) => id === note.workload)
  const pods = own?.pods.filter((pod) => !pod.terminating && !isFinished(pod)) ?? []
  if (own === undefined || pods.some(({ uid }) => uid === note.uid)) return null
  const successors = pods.filter((pod) => isCreatedSince(pod, sinceMs, own.around.nowMs))
  const movedTo = union(successors.flatMap(({ nodeName }) => nodeName ?? [])).slice(0, MOST_NODES)
  return { ...failureIn(note), movedTo, runsAgain: own.verdict === 'whole' && own.ready > 0 }
}

function stillThere(pod: PodRecord, around: Surroundings): FailedPod {
  const isStarting = mayBeSlow(pod, around) && !pod.wasReady
  return { ...failureIn(noteOf(pod, around.nowMs)), ...(isStarting && { isStarting }), runsAgain: false }
}

function failureIn({ workload, pod, node, reason, exitCode, container }: NotedPod): PodFailure {
  return { workload, pod, node, reason, exitCode, container }
}
